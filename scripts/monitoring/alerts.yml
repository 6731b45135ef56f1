# Alert rules for Prometheus. Each says what "reprise status" says; the times are for a monitoring system that asks every
# minute at most.
groups:
  - name: reprise
    rules:
      - alert: RepriseMetricsStale
        expr: time() - reprise_scrape_timestamp_seconds > 15 * 60
        labels: {severity: page}
        annotations:
          summary: Nobody renews the file with the metrics, so no other alert can fire.
          description: See whether cron runs on that host, and whether "reprise status --metrics" can write the file.
      - alert: RepriseNoRunner
        expr: max(reprise_needs_person{kind="no-runner"}) > 0 or (absent(reprise_needs_person) unless on () reprise_scrape_failed == 1)
        for: 5m
        labels: {severity: page}
        annotations:
          summary: No runner works replays, sweeps and schedules, or no metrics arrive.
          description: Start "reprise run", and look at the logs of the one that ended.
      - alert: ReprisePass
        expr: max(reprise_needs_person{kind="pass"}) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: A pass of "reprise run --once" is overdue, died or failed.
      - alert: RepriseArchiveStale
        expr: max(reprise_needs_person{kind="archive"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: The archive gets no events, so checks find nothing.
      - alert: RepriseSource
        expr: max(reprise_needs_person{kind="source"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: A source has stopped, fails, is behind, or has rejected messages.
          description: '"reprise source list" says which.'
      - alert: RepriseLiveBehind
        expr: max(reprise_needs_person{kind=~"live-lag|process-gone"}) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: A live consumer has died, or does not keep up.
          description: '"reprise status" has the backlog and its reason.'
      - alert: RepriseNotDelivered
        expr: max(reprise_needs_person{kind=~"live-poison|refused|reports"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: A live consumer skipped events, a provider refused effects, or a report could not be sent.
          description: '"reprise status" says which.'
      - alert: RepriseNothingIsSent
        expr: max(reprise_needs_person{kind="interrupted"}) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: After a restore or a fail-over nothing is sent until a person says what is in doubt.
          description: '"reprise recover" says how.'
      - alert: RepriseStopped
        expr: max(reprise_needs_person{kind="stopped"}) > 0
        for: 15m
        labels: {severity: page}
        annotations:
          summary: An emergency stop is still in force, and effects wait.
          description: '"reprise status" says who stopped what, and why. "reprise lift" ends it.'
      - alert: RepriseCodeChanged
        expr: max(reprise_needs_person{kind="change"}) > 0
        labels: {severity: page}
        annotations:
          summary: The new code of a handler gives other results for the past, or does not start.
          description: '"reprise change show" says what differs, and the ways out.'
      - alert: ReprisePaused
        expr: max(reprise_needs_person{kind="paused"}) > 0
        for: 4h
        labels: {severity: ticket}
        annotations:
          summary: A replay has been paused for hours, and its effects wait.
          description: Resume it or cancel it.
      - alert: RepriseHostsDiffer
        expr: max(reprise_needs_person{kind=~"settings|versions"}) > 0
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: Hosts have different configurations or versions, and leave replays or schedules to others.
          description: '"reprise doctor" names the keys.'
      - alert: RepriseDatabaseAway
        expr: max(reprise_scrape_failed) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: Reprise cannot ask its database.
          description: '"reprise doctor" on that host says why.'
      - alert: RepriseUncertainEffects
        expr: max(reprise_effects_uncertain_oldest_seconds) > 4 * 3600
        labels: {severity: ticket}
        annotations:
          summary: Effects have waited for a decision for more than four hours.
          description: '"reprise review list" shows them.'
      - alert: RepriseReplayShort
        expr: max(reprise_needs_person{kind=~"replay|stalled|waits"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: A replay failed, is partial, or does not get on.
          description: '"reprise status" names it.'
      - alert: RepriseCheckFinding
        expr: max by (schedule) (reprise_checks_open) > 0
        labels: {severity: ticket}
        annotations:
          summary: A scheduled check found missing or wrong effects, wrong state, unreadable events or an empty day.
          description: '"reprise status" has the numbers. Approve the simulation, or acknowledge the finding.'
      - alert: RepriseSlots
        expr: max(reprise_needs_person{kind="slots"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: A schedule missed or failed a slot.
      - alert: RepriseSweepLate
        expr: max(reprise_effects_reserved_oldest_seconds) > 3600 or max(reprise_needs_person{kind="abandoned"}) > 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: An effect has been reserved or put off for more than an hour, and no sweep settled it.
      - alert: RepriseClock
        expr: max(abs(reprise_clock_difference_seconds)) > 1
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: The clocks of a runner and of the database differ by more than a second.
      # For the kinds that no rule above names, also those of a later version.
      - alert: RepriseNeedsPerson
        expr: >-
          max by (kind) (reprise_needs_person{
            kind!~"no-runner|pass|archive|source|live-lag|process-gone|live-poison|refused|reports|interrupted",
            kind!~"stopped|change|paused|settings|versions|replay|stalled|waits|slots|abandoned"}) > 0
        for: 4h
        labels: {severity: ticket}
        annotations:
          summary: Something has needed a person for four hours.
          description: '"reprise status" says what.'

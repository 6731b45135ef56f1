version: "2"
linters:
  default: standard
  enable:
    - asasalint
    - bidichk
    - bodyclose
    - copyloopvar
    - depguard
    - durationcheck
    - errname
    - errorlint
    - forbidigo
    - gocheckcompilerdirectives
    - lll
    - makezero
    - nilerr
    - nolintlint
    - reassign
    - rowserrcheck
    - sqlclosecheck
    - unconvert
    - usestdlibvars
    - wastedassign
  settings:
    lll: {line-length: 120, tab-width: 4}
    forbidigo:
      analyze-types: true # also under another name of the import
      forbid:
        - {pattern: '^(exec\.Command(Context)?|os\.StartProcess)$', msg: "use pgtest.Command, which has a deadline"}
    errcheck:
      exclude-functions: # printing to a person: there is nobody to tell
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        - (github.com/jackc/pgx/v5.Tx).Rollback # deferred after a commit, or on the way out with another error
    staticcheck:
      # The defaults, without the quick fixes: they are matters of taste.
      checks: ["all", "-QF*", "-ST1000", "-ST1003", "-ST1016", "-ST1020", "-ST1021", "-ST1022"]
    depguard:
      rules:
        # Dependencies point one way: cmd → tui, batch → ledger → schema.
        schema:
          files: ["**/schema/**"]
          deny:
            - {pkg: reprise.dev/reprise/ledger, desc: schema is the lowest layer}
            - {pkg: reprise.dev/reprise/batch, desc: schema is the lowest layer}
            - {pkg: reprise.dev/reprise/tui, desc: schema is the lowest layer}
        ledger:
          files: ["**/ledger/**"]
          deny:
            - {pkg: reprise.dev/reprise/batch, desc: the ledger is a library of its own}
            - {pkg: reprise.dev/reprise/tui, desc: the ledger is a library of its own}
        batch:
          files: ["**/batch/**"]
          deny:
            - {pkg: reprise.dev/reprise/tui, desc: what happens to events does not know who watches}
        schedule:
          files: ["**/batch/base/schedule/**", "!$test"]
          deny:
            - {pkg: reprise.dev/reprise/batch/store, desc: calendar and slots know no tables}
            - {pkg: reprise.dev/reprise/batch/engine, desc: calendar and slots know no engine}
            - {pkg: reprise.dev/reprise/batch/engine/runner, desc: calendar and slots know no process}
            - {pkg: github.com/jackc/pgx, desc: calendar and slots know no database}
        message:
          files: ["**/batch/message/**"]
          deny:
            - {pkg: github.com/jackc/pgx, desc: sentences know no database}
        state:
          files: ["**/batch/handler/state/**", "!$test"]
          deny:
            - {pkg: reprise.dev/reprise/batch/store, desc: the table of a handler knows no replays}
            - {pkg: reprise.dev/reprise/batch/engine, desc: the table of a handler knows no engine}
        # Inside batch: db, replay ← query ← store ← engine ← runner, and query ← projection ← write ← send ← engine.
        db:
          files: ["**/batch/base/db/**", "!$test"]
          deny:
            - {pkg: reprise.dev/reprise/batch, desc: transactions know no tables}
        replay:
          files: ["**/batch/replay/**", "!$test"]
          deny:
            - {pkg: github.com/jackc/pgx, desc: words know no database}
            - {pkg: reprise.dev/reprise/batch/query, desc: words know no tables}
            - {pkg: reprise.dev/reprise/batch/store, desc: words know no tables}
            - {pkg: reprise.dev/reprise/batch/engine, desc: words know no engine}
            - {pkg: reprise.dev/reprise/batch/engine/runner, desc: words know no process}
        query:
          files: ["**/batch/query/**", "!$test"]
          deny:
            - {pkg: reprise.dev/reprise/batch/store, desc: who reads does not command}
            - {pkg: reprise.dev/reprise/batch/engine, desc: who reads does not execute}
            - {pkg: reprise.dev/reprise/batch/engine/runner, desc: who reads does not execute}
            - {pkg: reprise.dev/reprise/batch/provider, desc: who reads holds no provider}
        store:
          files: ["**/batch/store/**", "!$test"]
          deny:
            - {pkg: reprise.dev/reprise/batch/engine, desc: who asks and commands does not execute}
            - {pkg: reprise.dev/reprise/batch/engine/runner, desc: who asks and commands does not execute}
            - {pkg: reprise.dev/reprise/batch/provider, desc: who asks and commands holds no provider}
        projection:
          files: ["**/batch/handler/projection/**", "!$test"]
          deny:
            - {pkg: reprise.dev/reprise/batch/store, desc: what events lead to changes nothing}
            - {pkg: reprise.dev/reprise/batch/rows/write, desc: what events lead to changes nothing}
            - {pkg: reprise.dev/reprise/batch/engine, desc: what events lead to sends nothing}
        write:
          files: ["**/batch/rows/write/**", "!$test"]
          deny:
            - {pkg: reprise.dev/reprise/batch/store, desc: the state of handlers is not that of replays}
            - {pkg: reprise.dev/reprise/batch/engine, desc: who writes state sends nothing}
            - {pkg: reprise.dev/reprise/ledger$, desc: who writes state sends nothing}
        send:
          files: ["**/batch/send/**", "!$test"]
          deny:
            - {pkg: reprise.dev/reprise/batch/store, desc: who sends commands no replays}
            - {pkg: reprise.dev/reprise/batch/engine, desc: who sends moves no checkpoint}
            - {pkg: reprise.dev/reprise/batch/provider$, desc: who sends knows providers by what they can do}
        verify:
          files: ["**/batch/judge/past/**", "!$test"]
          deny:
            - {pkg: reprise.dev/reprise/batch/store, desc: to verify is to read}
            - {pkg: reprise.dev/reprise/batch/rows/write, desc: to verify is to read}
            - {pkg: reprise.dev/reprise/batch/engine, desc: to verify is to read}
        engine:
          files: ["**/batch/engine/**", "!$test"]
          deny:
            - {pkg: reprise.dev/reprise/batch/engine/runner, desc: the engine knows no process}
        # A dashboard needs no provider's secret: it cannot even name what executes.
        dashboard:
          files: ["**/tui/**", "!$test"]
          deny:
            - {pkg: reprise.dev/reprise/batch/engine, desc: the dashboard watches and commands}
            - {pkg: reprise.dev/reprise/batch/engine/runner, desc: the dashboard watches and commands}
            - {pkg: reprise.dev/reprise/batch/send, desc: the dashboard watches and commands}
            - {pkg: reprise.dev/reprise/batch/provider, desc: the dashboard holds no provider}
            - {pkg: reprise.dev/reprise/batch/base/secret, desc: the dashboard holds no secret}
        # Test helpers stay out of the program.
        program:
          files: ["!$test", "!**/pgtest/**", "!**/seedsql/**", "!**/tuitest/**", "!**/batchtest/**", "!**/storydb/**",
            "!**/apptest/**"]
          deny:
            - {pkg: testing, desc: test helpers stay out of the program}
            - {pkg: reprise.dev/reprise/schema/pgtest, desc: test helpers stay out of the program}
            - {pkg: reprise.dev/reprise/tui/tuitest, desc: test helpers stay out of the program}
            - {pkg: reprise.dev/reprise/batch/engine/batchtest, desc: test helpers stay out of the program}
            - {pkg: reprise.dev/reprise/cmd/internal/app/apptest, desc: test helpers stay out of the program}
  exclusions:
    presets: [std-error-handling]
    rules:
      - {linters: [forbidigo], path-except: _test\.go}
      - {linters: [lll], source: "[\"'`]"} # a sentence or a statement of SQL is not cut
      - {linters: [lll], path: ledger/recordsql\.go}
formatters:
  enable: [gofumpt]
issues:
  max-issues-per-linter: 0
  max-same-issues: 0

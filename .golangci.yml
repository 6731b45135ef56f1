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
        # The rooms of batch, from the bottom: none imports one above it. batch/doc.go has the same order.
        below-base:
          files: ["**/batch/message/**", "!$test"]
          deny: [{pkg: reprise.dev/reprise/batch/base, desc: a room imports only those below it}]
        below-replay:
          files: ["**/batch/{message,base}/**", "!$test"]
          deny: [{pkg: reprise.dev/reprise/batch/replay, desc: a room imports only those below it}]
        below-record:
          files: ["**/batch/{message,base,replay}/**", "!$test"]
          deny: [{pkg: reprise.dev/reprise/batch/record, desc: a room imports only those below it}]
        below-teamcode:
          files: ["**/batch/{message,base,replay,record}/**", "!$test"]
          deny: [{pkg: reprise.dev/reprise/batch/teamcode, desc: a room imports only those below it}]
        below-events:
          files: ["**/batch/{message,base,replay,record,teamcode}/**", "!$test"]
          deny: [{pkg: reprise.dev/reprise/batch/events, desc: a room imports only those below it}]
        below-handler:
          files: ["**/batch/{message,base,replay,record,teamcode,events}/**", "!$test"]
          deny: [{pkg: reprise.dev/reprise/batch/handler, desc: a room imports only those below it}]
        below-rows:
          files: ["**/batch/{message,base,replay,record,teamcode,events,handler}/**", "!$test"]
          deny: [{pkg: reprise.dev/reprise/batch/rows, desc: a room imports only those below it}]
        below-provider:
          files: ["**/batch/{message,base,replay,record,teamcode,events,handler,rows}/**", "!$test"]
          deny: [{pkg: reprise.dev/reprise/batch/provider, desc: a room imports only those below it}]
        below-query:
          files: ["**/batch/{message,base,replay,record,teamcode,events,handler,rows,provider}/**", "!$test"]
          deny: [{pkg: reprise.dev/reprise/batch/query, desc: a room imports only those below it}]
        below-send:
          files: ["**/batch/{message,base,replay,record,teamcode,events,handler,rows,provider,query}/**", "!$test"]
          deny: [{pkg: reprise.dev/reprise/batch/send, desc: a room imports only those below it}]
        below-judge:
          files: ["**/batch/{message,base,replay,record,teamcode,events,handler,rows,provider,query,send}/**", "!$test"]
          deny: [{pkg: reprise.dev/reprise/batch/judge, desc: a room imports only those below it}]
        below-store:
          files: ["**/batch/{message,base,replay,record,teamcode,events,handler,rows,provider,query,send,judge}/**", "!$test"]
          deny: [{pkg: reprise.dev/reprise/batch/store, desc: a room imports only those below it}]
        below-exports:
          files: ["**/batch/{message,base,replay,record,teamcode,events,handler,rows,provider,query,send,judge,store}/**", "!$test"]
          deny: [{pkg: reprise.dev/reprise/batch/exports, desc: a room imports only those below it}]
        below-status:
          files: ["**/batch/{message,base,replay,record,teamcode,events,handler,rows,provider,query,send,judge,store,exports}/**", "!$test"]
          deny: [{pkg: reprise.dev/reprise/batch/status, desc: a room imports only those below it}]
        below-engine:
          files: ["**/batch/{message,base,replay,record,teamcode,events,handler,rows,provider,query,send,judge,store,exports,status}/**", "!$test"]
          deny: [{pkg: reprise.dev/reprise/batch/engine, desc: a room imports only those below it}]
        below-text:
          files: ["**/batch/{message,base,replay,record,teamcode,events,handler,rows,provider,query,send,judge,store,exports,status,engine}/**", "!$test"]
          deny: [{pkg: reprise.dev/reprise/batch/text, desc: a room imports only those below it}]
        below-config:
          files: ["**/batch/{message,base,replay,record,teamcode,events,handler,rows,provider,query,send,judge,store,exports,status,engine,text}/**", "!$test"]
          deny: [{pkg: reprise.dev/reprise/batch/config, desc: a room imports only those below it}]
        vocabulary:
          files: ["**/batch/{message,replay,base/schedule}/**", "**/batch/record/*.go", "!$test"]
          deny:
            - {pkg: github.com/jackc/pgx, desc: words and calendars know no database}
        no-provider:
          files: ["**/batch/{query,store}/**", "!$test"]
          deny:
            - {pkg: reprise.dev/reprise/batch/provider$, desc: who reads or commands holds no provider}
        write:
          files: ["**/batch/rows/write/**", "!$test"]
          deny:
            - {pkg: reprise.dev/reprise/ledger$, desc: who writes state sends nothing}
        past:
          files: ["**/batch/judge/past/**", "!$test"]
          deny:
            - {pkg: reprise.dev/reprise/batch/rows/write, desc: to compare is to read}
        engine:
          files: ["**/batch/engine/*.go", "!$test"]
          deny:
            - {pkg: reprise.dev/reprise/batch/engine/runner, desc: the engine knows no process}
        # A dashboard needs no provider's secret: it cannot even name what executes.
        dashboard:
          files: ["**/tui/**", "!$test"]
          deny:
            - {pkg: reprise.dev/reprise/batch/engine, desc: the dashboard watches and commands}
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
            - {pkg: reprise.dev/reprise/tui/internal/tuitest, desc: test helpers stay out of the program}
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

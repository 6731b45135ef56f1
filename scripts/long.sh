# shellcheck shell=bash
# The steps of scripts/test --long, which sources this file. Each draws new cases, and names the command that repeats a
# failure. A failure does not end the run, so that one night finds all that it can.

long_failures=

# Runs a command, and notes it if it fails.
repeatable() { # COMMAND...
  "$@" || long_failures+="  $(printf '%q ' "$@")"$'\n'
}

new_seed() { echo $((RANDOM * 32768 + RANDOM + 1)); }

property_tests() {
  local folder seed
  while read -r folder; do
    seed=$(new_seed)
    repeatable env RAPID_SEED="$seed" RAPID_CHECKS="${REPRISE_LONG_CHECKS:-2000}" go test -count=1 -short -timeout 2h "$folder"
  done < <(grep -rlE --include='*_test.go' 'rapid\.(Check|MakeCheck)\(' ./batch ./cmd ./ledger ./schema ./scripts ./tui |
    sed 's|/[^/]*$||' | sort -u)
}

# Each of these prints the flags that play its failed seed alone.
drawn_histories() {
  repeatable go test -count=1 -timeout 5h ./batch/internal/histories \
    -histories "${REPRISE_LONG_HISTORIES:-5000}" -histories.from "$(new_seed)" -histories.workers 4
}

drawn_exports() {
  repeatable go test -count=1 -timeout 1h ./batch/match -run Drawn \
    -exports "${REPRISE_LONG_INCIDENTS:-1000}" -exports.from "$(new_seed)"
  repeatable go test -count=1 -timeout 2h ./cmd -run '^TestP1_Lines_DrawnExports$' \
    -books.cases "${REPRISE_LONG_INCIDENTS:-1000}" -books.from "$(new_seed)"
}

drawn_incidents() {
  repeatable go test -count=1 -timeout 10h ./cmd/internal/incidents \
    -incidents "${REPRISE_LONG_INCIDENTS:-1000}" -incidents.from "$(new_seed)" -incidents.warm
}

drawn_breaks() {
  repeatable go test -count=1 -timeout 5h ./cmd/internal/breaks \
    -breaks "${REPRISE_LONG_BREAKS:-300}" -breaks.from "$(new_seed)"
}

drawn_months() {
  repeatable go test -count=1 -timeout 10h ./cmd/internal/months \
    -months "${REPRISE_LONG_MONTHS:-200}" -months.from "$(new_seed)" -months.workers 5 -months.warm
}

drawn_sessions() {
  repeatable go test -count=1 -timeout 5h ./cmd -run '^TestP26_AsInPsql$' \
    -psql.cases "${REPRISE_LONG_SESSIONS:-300}" -psql.from "$(new_seed)"
}

drawn_sheets() {
  repeatable go test -count=1 -timeout 2h ./cmd -run '^TestP17_SheetIsWhatTheApplyDoes$' \
    -sheets.cases "${REPRISE_LONG_SESSIONS:-300}" -sheets.from "$(new_seed)"
}

drawn_spellings() {
  repeatable go test -count=1 -timeout 2h ./cmd -run '^TestP26_RespeltPrograms$' \
    -respelt.cases "${REPRISE_LONG_SESSIONS:-300}" -respelt.from "$(new_seed)"
}

chaos() { repeatable scripts/chaos/run -for "${REPRISE_LONG_CHAOS:-10m}" -seed "$(new_seed)"; }

# Go keeps a failing input in the package's testdata, where the usual tests find it.
fuzz_targets() {
  local file target
  while IFS=: read -r file target; do
    repeatable go test -run '^$' -fuzz "^${target#func }\$" -fuzztime "${REPRISE_LONG_FUZZ:-1m}" "$(dirname "$file")"
  done < <(grep -roE --include='*_test.go' '^func Fuzz[A-Za-z0-9_]*' ./batch ./cmd ./ledger ./schema ./scripts ./tui | sort)
}

mutants() { repeatable go run ./scripts/mutate -only "${REPRISE_LONG_MUTANTS:-}"; }

long_steps() {
  step "every test, with all its volume and cases" repeatable all_tests
  step "property tests on new seeds" property_tests
  step "histories on new seeds" drawn_histories
  step "months on new seeds" drawn_months
  step "incidents on new seeds" drawn_incidents
  step "files under each release on new seeds" drawn_breaks
  step "provider's lists on new seeds" drawn_exports
  step "sessions on new seeds" drawn_sessions
  step "approvals on new seeds" drawn_sheets
  step "spellings on new seeds" drawn_spellings
  step "chaos on a new seed" chaos
  step "fuzz targets" fuzz_targets
  step mutants mutants
  [ -z "$long_failures" ] || fail "these commands failed, and repeat the failure:"$'\n'"$long_failures"
  other_conditions
}

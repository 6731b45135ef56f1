# shellcheck shell=bash disable=SC2154 # scripts/test sets runs_everything.
# The steps of scripts/test --long, which sources this file. Each draws new cases, and names the command that repeats a
# failure. A failure does not end the run, so that one run finds all that it can.

long_failures=
long_seconds=$((${REPRISE_LONG_MINUTES:-120} * 60))
percent_given=0

# Runs a command, and notes it if it fails.
repeatable() { # COMMAND...
  "$@" || long_failures+="  $(printf '%q ' "$@")"$'\n'
}

new_seed() { echo $((RANDOM * 32768 + RANDOM + 1)); }

# Plays batches of a drawn test until its share of the time is used, or one batch fails. A share ends at a fixed time
# after the script's start, so the later steps make up for a batch that has overrun. With --everything, the test plays
# one large batch instead.
drawn() { # FUNCTION PERCENT SIZE-OF-A-BATCH SIZE-FOR-EVERYTHING
  if $runs_everything; then
    "$1" "$4"
    return
  fi
  percent_given=$((percent_given + $2))
  local deadline=$((long_seconds * percent_given / 100)) failures_before=$long_failures batches=0 began
  while true; do
    began=$SECONDS
    "$1" "$3"
    batches=$((batches + 1))
    local end_of_another=$((2 * SECONDS - began))
    if [ "$end_of_another" -gt "$deadline" ] || [ "$long_failures" != "$failures_before" ]; then
      break
    fi
  done
  say "played $batches × $3"
}

property_tests() { # CASES
  local folder
  while read -r folder; do
    repeatable env RAPID_SEED="$(new_seed)" RAPID_CHECKS="$1" go test -count=1 -short -timeout 2h "$folder"
  done < <(grep -rlE --include='*_test.go' 'rapid\.(Check|MakeCheck)\(' ./batch ./cmd ./ledger ./schema ./scripts ./tui |
    sed 's|/[^/]*$||' | sort -u)
}

# Each of these takes a number of cases, and prints the flags that play a failed seed alone.
histories() {
  repeatable go test -count=1 -timeout 5h ./batch/engine/internal/histories -run '^TestP20_Histories$' \
    -histories "$1" -histories.from "$(new_seed)" -histories.workers 4
}

months() {
  repeatable go test -count=1 -timeout 10h ./cmd/internal/months \
    -months "$1" -months.from "$(new_seed)" -months.workers 5 -months.warm
}

incidents() {
  repeatable go test -count=1 -timeout 10h ./cmd/internal/incidents \
    -incidents "$1" -incidents.from "$(new_seed)" -incidents.warm
}

outage_lists() {
  repeatable go test -count=1 -timeout 1h ./batch/exports/match -run Drawn -exports "$1" -exports.from "$(new_seed)"
}

refund_exports() {
  repeatable go test -count=1 -timeout 2h ./cmd -run '^TestP1_Lines_DrawnExports$' \
    -books.cases "$1" -books.from "$(new_seed)"
}

tenants() {
  repeatable go test -count=1 -timeout 2h ./cmd -run '^TestP1_Tenants_Drawn$' -hooks.cases "$1" -hooks.from "$(new_seed)"
}

sessions() {
  repeatable go test -count=1 -timeout 5h ./cmd -run '^TestP26_AsInPsql$' -psql.cases "$1" -psql.from "$(new_seed)"
}

sheets() {
  repeatable go test -count=1 -timeout 2h ./cmd -run '^TestP17_SheetIsWhatTheApplyDoes$' \
    -sheets.cases "$1" -sheets.from "$(new_seed)"
}

spellings() {
  repeatable go test -count=1 -timeout 2h ./cmd -run '^TestP26_RespeltPrograms$' \
    -respelt.cases "$1" -respelt.from "$(new_seed)"
}

chaos() { # TIME-OF-EACH-VARIANT
  repeatable scripts/chaos/run -for "$1" -seed "$(new_seed)"
}

# Go keeps a failing input in the package's testdata, where the usual tests find it.
fuzz_targets() { # TIME-OF-EACH
  local file target
  while IFS=: read -r file target; do
    repeatable go test -run '^$' -fuzz "^${target#func }\$" -fuzztime "$1" "$(dirname "$file")"
  done < <(grep -roE --include='*_test.go' '^func Fuzz[A-Za-z0-9_]*' ./batch ./cmd ./ledger ./schema ./scripts ./tui | sort)
}

# The folders of the releases' fixtures are named by their commits. A clone without that history prints nothing.
last_release() {
  local folders=(cmd/testdata/releases/*)
  git rev-list --max-count=1 --ignore-missing "${folders[@]##*/}" 2>/dev/null || true
}

# The mutants get the time that is left, and at least a tenth of all.
mutants() {
  local seconds_left=$((long_seconds - SECONDS))
  [ "$seconds_left" -ge $((long_seconds / 10)) ] || seconds_left=$((long_seconds / 10))
  ! $runs_everything || seconds_left=0
  repeatable go run ./scripts/mutate -since "$(last_release)" -for "${seconds_left}s"
}

long_steps() {
  ! $runs_everything || step "every test, with all its volume and cases" repeatable all_tests
  step "histories on new seeds" drawn histories 10 100 5000
  step "months on new seeds" drawn months 11 10 200
  step "incidents on new seeds" drawn incidents 19 9 1000
  step "property tests on new seeds" drawn property_tests 7 500 2000
  step "lists of an outage on new seeds" drawn outage_lists 1 100 1000
  step "exports of refunds on new seeds" drawn refund_exports 4 50 1000
  step "tenants on new seeds" drawn tenants 2 12 300
  step "sessions on new seeds" drawn sessions 2 40 300
  step "approvals on new seeds" drawn sheets 3 30 300
  step "spellings on new seeds" drawn spellings 2 5 300
  step "chaos on new seeds" drawn chaos 6 45s 10m
  step "fuzz targets" drawn fuzz_targets 7 15s 1m
  step mutants mutants
  [ -z "$long_failures" ] || fail "these commands failed, and repeat the failure:"$'\n'"$long_failures"
  ! $runs_everything || other_conditions
}

# shellcheck shell=bash disable=SC2154 # scripts/test sets tier, scratch and durations.
# How scripts/test chooses its tests and runs them. Sourced, not run.

first_tier=scripts/first-tier.txt

prepare_test_runs() {
  # The program is released with these settings. So the tests, the program and a second clone share their compiled code.
  # A release lacks only the tag. The tests that kill need it, so without it here most packages would compile twice.
  GOFLAGS="$(go env GOFLAGS) -trimpath -tags=failpoint"
  export GOFLAGS CGO_ENABLED=0
  # Compiler, linker and linters collect less garbage. Tests must not inherit that, and --long starts some by itself.
  [ "$tier" = --long ] || export GOGC=400
  # The tests create and drop thousands of databases.
  if [ -z "${TMPDIR:-}" ] && has_room_in_memory; then
    export TMPDIR=/dev/shm
  fi
  # Processes that do not preempt each other at each message lose less time in switching.
  scheduling=(env)
  ! chrt --batch 0 true 2>/dev/null || scheduling=(chrt --batch 0)
}

# Reports whether /dev/shm can take the files of the tests, and run their programs.
has_room_in_memory() {
  local needed_kilobytes=$((8 << 20))
  [ -w /dev/shm ] && ! grep -qsE '^\S+ /dev/shm .*noexec' /proc/mounts &&
    [ "$(df -Pk /dev/shm | awk 'NR == 2 { print $4 }')" -ge $needed_kilobytes ]
}

# Many tests wait for a process or the database, so more of them run at once than there are cores. The limits keep a
# large machine within the connections of the tests' server.
tests() { # FLAGS-AND-PACKAGES...
  if [ ! -e "$scratch/results" ]; then
    go -C scripts/tools test ./results
    go -C scripts/tools build -buildvcs=false -o "$scratch/results" ./results
  fi
  "${scheduling[@]}" go test -json -exec 'env -u GOGC' -count=1 -vet=off -p 3 -parallel 6 -timeout 120m "$@" |
    "$scratch/results" "$omissions" "$durations"
}

# Prints folder and name of each test that matches, so that no test program is linked in vain. The modules of their own
# under scripts are not among them.
find_tests() { # FOLDER-PATTERN NAME-PATTERN
  grep -roE --include='*_test.go' --exclude-dir={tools,peers,node_modules,testdata} '^func (Test|Example|Fuzz)\w*' \
    batch cmd ledger schema scripts tui | sed -E 's|/[^/]*:func | |' | matching "$1" "$2"
}

matching() { # FOLDER-PATTERN NAME-PATTERN
  awk -v folder="^($1)" -v name="^($2)" '!/^#/ && $1 ~ folder && $2 ~ name { print $1, $2 }'
}

folders_of() { awk '!seen[$1]++ { print "./" $1 }'; }

# Runs the tests that match in the packages that the list does not name.
quick_packages() { # FOLDER-PATTERN NAME-PATTERN FLAGS...
  local folders
  folders=$(find_tests "$1" "$2" | folders_of | grep -vxFf <(matching . . <$first_tier | folders_of))
  # shellcheck disable=SC2086 # a list of folders
  tests -short -run "^($2)" "${@:3}" $folders
}

# Runs the tests of the list that match. The long tier runs all that match in the list's packages.
slow_packages() { # FOLDER-PATTERN NAME-PATTERN FLAGS...
  local chosen names
  chosen=$(matching "$1" "$2" <$first_tier)
  names="($(cut -d' ' -f2 <<<"$chosen" | paste -sd'|' -))\$"
  [ "$tier" != --long ] || names="($2)"
  # shellcheck disable=SC2046 # a list of folders
  tests -short -run "^$names" "${@:3}" $(folders_of <<<"$chosen")
}

both_kinds_of_packages() { # FOLDER-PATTERN NAME-PATTERN FLAGS...
  quick_packages "$@"
  slow_packages "$@"
}

# Plays every test, but only a sample of volume, seeds and matrices of faults: see pgtest.IsSampled.
sampled_tests() {
  REPRISE_TEST_SAMPLE=1 RAPID_CHECKS=${RAPID_CHECKS:-30} all_tests
}

all_tests() { tests ./cmd ./...; } # The slowest package starts first.

# The race detector links each test program anew. So --full chooses the packages that send and write side by side.
raced_folders='ledger|batch/(engine|engine/runner|handler|handler/process|provider|send|rows/write)$'
races() {
  local folders=$raced_folders
  [ "$tier" != --long ] || folders='ledger|batch'
  if have_race; then
    CGO_ENABLED=1 GORACE=atexit_sleep_ms=0 both_kinds_of_packages "$folders" . -race
  else
    left_out "the race detector, which needs a C compiler (install gcc and libc6-dev)"
  fi
}

# Without PgBouncer its protocol is tested: no prepared statements. The drawn histories then take longer than all other
# promises together, and the engine's tests have the same statements, so they are left to --long.
pooler() {
  local mode=pooler skipped='^TestP20_Histories'
  have pgbouncer || mode=simple_protocol
  [ "$tier" != --long ] || skipped='^$'
  REPRISE_PGTEST_MODE=$mode both_kinds_of_packages 'ledger|batch' 'TestP[0-9]' -skip "$skipped"
}

# Plays the guides, the promises about state and what differs between versions on the newest PostgreSQL, and upgrades to
# it from the one of the other steps. The first test fails unless the server is that of the named programs.
newest_postgres=18
on_newest_postgres() {
  local usual newest
  local names='TestNew_ServerOfTheNamedPrograms|TestGuides|TestP18_PgUpgrade|TestTransactionTimeout|TestRights'
  names+='|TestSession_EverySetting|TestP14_Managed|TestReplica|TestRevert'
  usual=$(postgres_bin)
  if ! newest=$(postgres_of_version $newest_postgres); then
    left_out "PostgreSQL $newest_postgres, which is not installed, and which micromamba did not fetch"
    return
  fi
  [ "$(postgres_major "$newest")" = $newest_postgres ] || fail "$newest does not hold PostgreSQL $newest_postgres"
  # pg_upgrade cannot go back from a later version.
  [ "$(postgres_major "$usual")" -le $newest_postgres ] || usual=$newest
  say "$("$newest/postgres" --version)"
  local -x REPRISE_PG_BIN=$newest REPRISE_PGTEST_UPGRADE_FROM=$usual
  # shellcheck disable=SC2046 # a list of folders
  tests -short -run "^($names)" $(find_tests 'cmd|schema|ledger|batch' "$names" | folders_of)
  slow_packages 'cmd|schema|ledger|batch' 'TestP(7|23|24)_'
  tests -short ./batch/handler/state
}

# Does what the steps below would have to compile or fetch first. They say so themselves if it cannot be done.
prepare_other_conditions() {
  postgres_of_version $newest_postgres >/dev/null || true
  # shellcheck disable=SC2046 # a list of folders
  ! builds_race || CGO_ENABLED=1 go build -race $(find_tests "$raced_folders" . | folders_of)
}

# The race detector runs alone, because its tests are close to their deadlines. The other two have a server each, and
# each alone would leave a core idle.
other_conditions() {
  step "race detector" races
  start_beside 0 on_newest_postgres
  step "promises behind a pooler" pooler
  step "the rest of guides and state on PostgreSQL $newest_postgres, which ran beside that" await_beside
}

# shellcheck shell=bash disable=SC2154 # scripts/test sets tier, scratch, timings and durations.
# How scripts/test runs its steps and times them. Sourced, not run.

kept_timings=${XDG_CACHE_HOME:-$HOME/.cache}/reprise/timings

# Prints the ticks in which the machine's cores were idle, and all ticks. Only Linux tells.
core_ticks() {
  awk '$1 == "cpu" { print $5 + $6, $2 + $3 + $4 + $5 + $6 + $7 + $8 + $9 }' /proc/stat 2>/dev/null || echo 0 0
}

# Runs a step, and notes its seconds and the share in which the cores were idle. The share tells whether the step
# needs less work or less waiting.
step() { # NAME COMMAND...
  say "$1"
  current_step=$1
  step_began=$SECONDS
  ticks_before=$(core_ticks)
  "${@:2}"
  note_step "$1"
}

current_step=
note_step() { # NAME
  local idle_share
  idle_share=$(awk '{ print ($4 > $2 ? int(100 * ($3 - $1) / ($4 - $2)) : "?") }' <<<"$ticks_before $(core_ticks)")
  printf '%5d s  %3s%% idle  %s\n' $((SECONDS - step_began)) "$idle_share" "$1" >>"$timings"
  current_step=
}

print_timings() {
  cat "$timings"
  printf '%5d s  in all\n' "$SECONDS"
}

# Starts one job beside the following steps. It gets a group of its own, so that a failed run can end it whole.
job_beside=
start_beside() { # NICENESS COMMAND...
  set -m
  (
    renice -n "$1" -p "$(exec sh -c 'echo $PPID')" >/dev/null || true # The job is right at any priority.
    "${@:2}"
  ) </dev/null >"$scratch/beside" 2>&1 &
  job_beside=$!
  set +m
}

# Waits for that job, prints its output, and fails if it has.
await_beside() {
  local status=0
  wait "$job_beside" || status=$?
  job_beside=
  cat "$scratch/beside"
  return $status
}

# Keeps the timings of a failed run too. A cache that cannot be written does not change the verdict.
end_run() {
  local status=$? file
  [ -z "$job_beside" ] || kill -- "-$job_beside" 2>/dev/null || true
  [ -z "$current_step" ] || note_step "$current_step (did not pass)"
  file=$kept_timings/$(date -u +%Y%m%dT%H%M%SZ)-$(git rev-parse --short HEAD 2>/dev/null || echo unknown)$tier.txt
  if mkdir -p "$kept_timings" && { print_timings && echo && sort -rn "$durations"; } >"$file"; then
    echo "the seconds of each step and each test are in $file"
  fi
  rm -rf "$scratch"
  exit $status
}

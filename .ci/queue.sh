# One queue of steps that keeps all cores busy.

names=()
declare -A cores after commands groups
# The names of the running steps by their process ids, and the exit codes of those that have ended.
declare -A running=() codes=() started=()
# A step that takes so many seconds hangs. It is ended, so that its output is seen.
HANGS=3600

# Adds a step. It starts when a core is free and the steps in AFTER have ended, even if they have failed. Only after a failed
# `build` it fails at once, because each test would wait for a program that doesn't exist until its time is up.
step() { # step NAME CORES AFTER,… COMMAND...
  names+=("$1")
  cores[$1]=$2
  after[$1]=${3//,/ }
  commands[$1]=$(printf '%q ' "${@:4}")
}

# Gives several steps one name.
group() { groups[$1]="${*:2}"; } # group NAME STEP...

# Runs the steps and groups with these names, or all, in the order of their table.
run_queue() { # run_queue [--list | NAME...]
  local name wanted=
  [ "$*" != --list ] || { list_steps; return; }
  for name in "$@"; do
    [[ $name != *" "* && " ${names[*]} ${!groups[*]} " == *" $name "* ]] ||
      { echo "There is no step $name. The groups are: ${!groups[*]}. The steps are: ${names[*]}" >&2; return 2; }
    wanted+=" ${groups[$name]:-$name}"
  done
  chosen=()
  for name in "${names[@]}"; do
    [[ $# -gt 0 && "$wanted " != *" $name "* ]] || chosen+=("$name")
  done

  outputs=$(mktemp -d)
  # A line for each step and test file: its name, its outcome and its seconds.
  export ORRERY_CI_RESULTS=$outputs/results
  touch "$outputs"/{results,failures}
  trap 'stop_steps; rm -rf "$outputs"' EXIT
  trap 'exit 130' INT TERM HUP
  start_steps
  while [ "${#running[@]}" -gt 0 ]; do
    await_step
    start_steps
  done
  # In a whole run, a file without a result was skipped.
  [ $# -gt 0 ] || for name in $(test_files | grep -vxFf <(cut -d ' ' -f 1 "$outputs/results")); do
    echo "$name skipped 0" >>"$outputs/results"
  done
  conclude
}

list_steps() {
  local name
  for name in "${names[@]}"; do printf '%-16s %s\n' "$name" "${commands[$name]}"; done
  for name in "${!groups[@]}"; do printf '\ngroup %s: %s\n' "$name" "${groups[$name]}"; done
}

# What has failed comes last, where a reader of a long text looks first. A file that ran twice counts with its worse outcome.
conclude() {
  awk '$1 ~ /\// && $3 >= 1 { printf "%7.1f s  %s\n", $3, $1 }' "$outputs/results" | sort -n
  cat "$outputs/failures"
  grep -a ' FAIL ' "$outputs/failures" | sort -u
  awk '
    !($1 in outcomes) || $2 != "passed" { outcomes[$1] = $2 }
    END {
      for (name in outcomes) {
        counts[outcomes[name]]++
        if (outcomes[name] != "passed") print toupper(outcomes[name]) ": " name
      }
      printf "%d passed, %d failed, %d skipped\n", counts["passed"], counts["failed"], counts["skipped"]
      exit counts["failed"] + counts["skipped"] > 0
    }' "$outputs/results"
}

is_ready() { # is_ready NAME
  local other
  [ ! -v "started[$1]" ] || return 1
  for other in ${after[$1]}; do
    [[ " ${chosen[*]} " != *" $other "* ]] || [ -v "codes[$other]" ] || return 1
  done
}

# A step for two cores starts when one is free, because waiting for both would leave that one idle.
start_steps() {
  local name free
  free=$(nproc)
  for name in "${running[@]}"; do free=$((free - cores[$name])); done
  for name in "${chosen[@]}"; do
    is_ready "$name" && ((free > 0 || cores[$name] == 0)) || continue
    free=$((free - cores[$name]))
    start_step "$name"
  done
}

start_step() { # start_step NAME
  echo "... $1 starts at $SECONDS s"
  : >"$outputs/$1"
  started[$1]=$SECONDS
  if [[ " ${after[$1]} " == *" build "* && ${codes[build]:-0} -ne 0 ]]; then commands[$1]="echo 'not run, because the build has failed'; false"; fi
  # A process group of its own, so that stop_steps reaches its children.
  set -m
  (
    TIMEFORMAT='%0R s (CPU: %0U s user, %0S s system)'
    { time eval "${commands[$1]}" </dev/null >"$outputs/$1" 2>&1; } 2>"$outputs/$1.time"
  ) &
  running[$!]=$1
  set +m
}

# Prints the output of the next step that ends. It polls, because `wait -n` misses a step that has ended before the call.
await_step() {
  local id name
  while true; do
    for id in "${!running[@]}"; do
      name=${running[$id]}
      if kill -0 "$id" 2>/dev/null; then
        ((SECONDS - started[$name] >= HANGS)) || continue
        kill -KILL -- "-$id"
        echo "$((SECONDS - started[$name])) s, because its time is over" >"$outputs/$name.time"
      fi
      unset "running[$id]"
      wait "$id"
      codes[$name]=$?
      report_step "$name"
      return
    done
    sleep 0.2
  done
}

stop_steps() {
  local id
  for id in "${!running[@]}"; do kill -- "-$id" 2>/dev/null; done
}

report_step() { # report_step NAME
  local outcome=passed
  [ "${codes[$1]}" -eq 0 ] || outcome=FAILED
  echo "=== $1: ${commands[$1]}"
  cat "$outputs/$1"
  echo "--- $1 $outcome after $(cat "$outputs/$1.time")"
  echo "$1 ${outcome,,} $((SECONDS - started[$1]))" >>"$outputs/results"
  [ $outcome = passed ] || {
    echo "=== $1 FAILED:"
    if grep -aq "FAIL" "$outputs/$1"; then grep -a -A 30 "FAIL" "$outputs/$1" | tail -n 120; else tail -n 60 "$outputs/$1"; fi
  } >>"$outputs/failures"
}

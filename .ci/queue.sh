# One queue of steps that keeps all cores busy. `rounds.sh` says which steps run.

names=()
declare -A cores after commands groups
# The names of the running steps by their process ids, and the exit codes of those that have ended.
declare -A running=() codes=() started=()
# A step that takes so many seconds hangs. It is ended, so that its output is seen.
HANGS=4200
# In seconds of the run: when the last step may start, and when all steps are ended.
NEVER=999999
last_start=$NEVER
last_end=$NEVER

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

# Runs these steps in the order of their table, and adds their results to $ORRERY_CI_RESULTS.
run_steps() { # run_steps STEP...
  local name
  chosen=()
  for name in "${names[@]}"; do
    [[ " $* " == *" $name "* ]] || continue
    chosen+=("$name")
    unset "codes[$name]" "started[$name]"
  done
  export ORRERY_CI_DEADLINE=$((EPOCHSECONDS - SECONDS + last_start))
  start_steps
  while [ "${#running[@]}" -gt 0 ]; do
    await_step
    start_steps
  done
}

is_ready() { # is_ready NAME
  local other
  [ ! -v "started[$1]" ] || return 1
  ((SECONDS < last_start)) || [[ " ${groups[always]} " == *" $1 "* ]] || return 1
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
        ((SECONDS - started[$name] >= HANGS || SECONDS >= last_end)) || continue
        kill -KILL -- "-$id"
        echo "$((SECONDS - started[$name])) s, because its time is over" >"$outputs/$name.time"
      fi
      unset "running[$id]"
      wait "$id"
      codes[$name]=$?
      report_step "$name"
      return
    done
    while_waiting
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
  # A step with several jobs has reported each of them, and may have left some out.
  [[ $outcome == passed && $(jobs_of "$1") == */* ]] || echo "$1 ${outcome,,} $((SECONDS - started[$1]))" >>"$ORRERY_CI_RESULTS"
  [ $outcome = passed ] || {
    echo "=== $1 FAILED:"
    if grep -aq "FAIL" "$outputs/$1"; then grep -a -A 30 "FAIL" "$outputs/$1" | tail -n 120; else tail -n 60 "$outputs/$1"; fi
  } >>"$outputs/failures"
}

# One queue of steps that keeps all cores busy. `.ci/run` sources it.

names=()
declare -A cores after commands groups
# The names of the running steps by their process ids, and the exit codes of those that have ended.
declare -A running=() codes=() started=()
# A step that takes so many seconds hangs. It is ended, so that its output is seen.
HANGS=4200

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

# Runs the named steps and groups, or all steps. Fails if one of them does.
run_steps() { # run_steps [--list | NAME...]
  local name wanted=
  for name in "${names[@]}"; do
    [[ " ${groups[*]} " == *" $name "* ]] || { echo "The step $name is in no group, so the workflow would miss it." >&2; return 2; }
  done
  if [ "${1:-}" = --list ]; then
    for name in "${names[@]}"; do printf '%-16s %s\n' "$name" "${commands[$name]}"; done
    for name in "${!groups[@]}"; do printf '\ngroup %s: %s\n' "$name" "${groups[$name]}"; done
    return
  fi
  for name in "$@"; do
    [ -v "cores[$name]" ] || [ -v "groups[$name]" ] ||
      { echo "There is no step $name. The groups are: ${!groups[*]}. The steps are: ${names[*]}" >&2; return 2; }
    wanted+=" ${groups[$name]:-$name} "
  done
  chosen=()
  for name in "${names[@]}"; do
    if [ $# -eq 0 ] || [[ $wanted == *" $name "* ]]; then chosen+=("$name"); fi
  done
  outputs=$(mktemp -d)
  trap 'stop_steps; rm -rf "$outputs"' EXIT
  trap 'exit 130' INT TERM HUP
  while [ "${#codes[@]}" -lt "${#chosen[@]}" ]; do
    start_steps
    await_step
  done
  conclude
}

is_ready() { # is_ready NAME
  local other
  [ ! -e "$outputs/$1" ] || return 1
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
        echo "$HANGS s, because it hangs" >"$outputs/$name.time"
      fi
      unset "running[$id]"
      wait "$id"
      codes[$name]=$?
      echo "=== $name: ${commands[$name]}"
      cat "$outputs/$name"
      echo "--- $name $([ "${codes[$name]}" -eq 0 ] && echo passed || echo FAILED) after $(cat "$outputs/$name.time")"
      return
    done
    sleep 0.2
  done
}

stop_steps() {
  local id
  for id in "${!running[@]}"; do kill -- "-$id" 2>/dev/null; done
}

# Ends with the output of what failed, where a reader of a long text looks first.
conclude() {
  local failed=0 name
  if [ "${#chosen[@]}" -eq "${#names[@]}" ]; then
    for name in "${chosen[@]}"; do printf '%-16s %s\n' "$name" "$(cat "$outputs/$name.time")"; done
  fi
  for name in "${chosen[@]}"; do
    [ "${codes[$name]}" -ne 0 ] || continue
    failed=$((failed + 1))
    echo "=== $name FAILED:"
    if grep -aq "FAIL" "$outputs/$name"; then grep -a -A 30 "FAIL" "$outputs/$name" | tail -n 120; else tail -n 60 "$outputs/$name"; fi
  done
  echo "$((${#chosen[@]} - failed)) passed, $failed failed"
  [ "$failed" -eq 0 ]
}

# Runs the steps of `.ci/run` in rounds: the installation, then what always runs and what is due, and then the oldest other jobs.
# property-tests/ci chooses the jobs, and property-tests/README.md explains the rules.

USAGE='usage: .ci/run [--due | --all | --minutes N | --list | NAME...]'

scheduler() { node --import tsx property-tests/ci/main.ts "$outputs" "$@"; }

# The jobs of a step in this round.
jobs_of() { awk -v step="$1" '$1 == step { print $2 }' "$outputs/round"; }
steps_of_round() { cut -d ' ' -f 1 "$outputs/round" | sort -u; }

# A run that is killed loses at most a minute of results.
recorded_at=0
record_results() {
  recorded_at=$SECONDS
  [ ! -e "$outputs/run.json" ] || scheduler record
}
while_waiting() { ((SECONDS < recorded_at + 60)) || record_results; }

list_steps() {
  local name
  for name in "${names[@]}"; do printf '%-16s %s\n' "$name" "${commands[$name]}"; done
  for name in "${!groups[@]}"; do printf '\ngroup %s: %s\n' "$name" "${groups[$name]}"; done
}

# Sets `mode`, the steps that are `wanted` in any case, and the seconds until which due and other jobs may start.
read_arguments() {
  local name
  mode=timed wanted=${groups[always]} due_until=$NEVER others_until=0
  case "$#:${1:-}" in
    0:)
      due_until=$((25 * 60)) others_until=$due_until
      [ "${CI:-}" != true ] || mode=gate due_until=$((74 * 60)) others_until=$((50 * 60)) last_end=$((79 * 60))
      ;;
    1:--due) ;;
    1:--all) mode=all others_until=$NEVER ;;
    1:--list) list_steps && exit ;;
    1:--help) echo "$USAGE" && exit ;;
    2:--minutes)
      [[ $2 =~ ^(0|[1-9][0-9]{0,3})$ ]] || { echo "$USAGE" >&2; exit 2; }
      due_until=$(($2 * 60)) others_until=$due_until
      ;;
    *)
      mode=named wanted=
      for name in "$@"; do
        [[ $name != *" "* && " ${names[*]} ${!groups[*]} " == *" $name "* ]] ||
          { printf '%s\n' "There is no step $name. The groups are: ${!groups[*]}. The steps are: ${names[*]}" "$USAGE" >&2; exit 2; }
        wanted+=" ${groups[$name]:-$name}"
      done
      ;;
  esac
}

run_rounds() {
  local name first=() later=()
  read_arguments "$@"
  outputs=$(mktemp -d)
  export ORRERY_CI_RESULTS=$outputs/results
  touch "$outputs"/{results,round,failures}
  trap 'stop_steps; record_results; rm -rf "$outputs"' EXIT
  trap 'exit 130' INT TERM HUP

  # The scheduler needs the packages, and the versions of the real programs.
  for name in $wanted; do
    if [[ " ${groups[install]} " == *" $name "* ]]; then first+=("$name"); else later+=("$name"); fi
  done
  run_steps "${first[@]}"
  scheduler begin "$(describe_machine 2>&1 | sha1sum)" ||
    { echo "The jobs cannot be chosen. That needs a checkout of git, and the step npm-ci."; return 1; }
  # Without records, git's history only guesses what is due, and may name every job. So the guess only decides the order.
  [[ $mode != gate || $(scheduler count-records) != 0 ]] || mode=unrecorded due_until=$others_until

  if [ "$mode" = named ]; then scheduler named $wanted; else scheduler due; fi >"$outputs/round" || return 1
  last_start=$due_until
  run_steps "${later[@]}" $(steps_of_round)

  last_start=$others_until
  while ((SECONDS < last_start)) && [ "${codes[build]:-0}" -eq 0 ]; do
    scheduler oldest $((last_start - SECONDS)) >"$outputs/round" || return 1
    [ -s "$outputs/round" ] || break
    run_steps $(steps_of_round)
  done

  scheduler conclude "$mode" >"$outputs/conclusion"
  local status=$?
  # What has failed comes last, where a reader of a long text looks first.
  head -n -1 "$outputs/conclusion"
  [[ $mode == named || ! -e $outputs/types.time ]] || echo "The speed of this machine: the step types took $(cat "$outputs/types.time")"
  cat "$outputs/failures"
  tail -n 1 "$outputs/conclusion"
  return $status
}

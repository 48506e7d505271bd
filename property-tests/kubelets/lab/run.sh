#!/bin/bash
# run.sh COMMAND… runs a command beside a control plane and two nodes, in namespaces with no route out. All of it ends with the command.
set -euo pipefail
lab=$(cd "$(dirname "$0")" && pwd)
kit=${XDG_CACHE_HOME:-$HOME/.cache}/orrery-kubelets
[ -e "$kit/box.tar" ] || bash "$lab/kit.sh" "$kit"

# Below our own group, so that its limits hold for the lab too.
mounted=$(findmnt --first-only -nt cgroup2 -o TARGET) || { echo "The lab needs a mounted cgroup2." >&2 && exit 2; }
group=$mounted$(sed -n 's/^0:://p' /proc/self/cgroup)/orrery-kubelets-$$
mkdir "$group"
work=$(mktemp -d)

clean_up() {
  local status=$?
  echo 1 >"$group/cgroup.kill"
  while grep -q 'populated 1' "$group/cgroup.events"; do sleep 0.2; done
  find "$group" -depth -type d -exec rmdir {} +
  if [ $status = 0 ]; then rm -rf "$work"; else echo "The logs of the lab are in $work." >&2; fi
}
trap clean_up EXIT
trap 'exit 130' INT TERM

(
  echo $BASHPID >"$group/cgroup.procs"
  exec env -i "LAB=$lab" "KIT=$kit" "WORK=$work" "HOME=$work" "TMPDIR=$work" "KUBECONFIG=$work/admin.conf" \
    "PATH=$kit/bin:$kit/debian/usr/bin:$kit/debian/usr/sbin:$PATH:/usr/sbin" \
    setpriv --pdeathsig KILL --bounding-set -sys_module,-sys_time,-sys_boot,-sys_rawio \
    unshare --net --mount --pid --cgroup --uts --ipc --kill-child --mount-proc bash "$lab/cluster.sh" "$@"
) &
wait $!

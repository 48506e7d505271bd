# enclose.sh KIT FIRST COMMAND… runs the script FIRST as the first process of new namespaces, which have no route out.
# It gets the command as its arguments, and the programs of the folder KIT. All of it ends with that script.
set -euo pipefail
kit=$1 first=$2
shift 2

# Below our own group, so that its limits hold for the lab too.
mounted=$(findmnt --first-only -nt cgroup2 -o TARGET) || { echo "The lab needs a mounted cgroup2." >&2 && exit 2; }
group=$mounted$(sed -n 's/^0:://p' /proc/self/cgroup)/orrery-lab-$$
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
  exec env -i "LAB=$(dirname "$0")" "KIT=$kit" "WORK=$work" "HOME=$work" "TMPDIR=$work" "KUBECONFIG=$work/admin.conf" \
    "PATH=$kit/bin:$kit/debian/usr/bin:$kit/debian/usr/sbin:$PATH:/usr/sbin" \
    setpriv --pdeathsig KILL --bounding-set -sys_module,-sys_time,-sys_boot,-sys_rawio \
    unshare --net --mount --pid --cgroup --uts --ipc --kill-child --mount-proc bash "$first" "$@"
) &
wait $!

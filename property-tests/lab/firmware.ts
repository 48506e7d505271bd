/** Boots that a slot gets when it is activated or marked good. Each boot uses one, as with U-Boot and barebox. */
export const BOOT_ATTEMPTS = 2;

/** RAUC's access to the boot state on a host's disk: the primary slot, and the attempts that each slot has left. */
export const BOOT_STATE_SCRIPT = `#!/bin/sh
store() { echo "$2" >"/disk/$1.new" && mv "/disk/$1.new" "/disk/$1"; }
can_boot() { [ "$(cat "/disk/$1.left")" -gt 0 ]; }
case $1 in
  get-primary) slot=$(cat /disk/primary); if can_boot "$slot"; then echo "$slot"; else echo "$slot" | tr AB BA; fi ;;
  set-primary) store "$2.left" ${BOOT_ATTEMPTS} && store primary "$2" ;;
  get-state) if can_boot "$2"; then echo good; else echo bad; fi ;;
  set-state) if [ "$3" = good ]; then store "$2.left" ${BOOT_ATTEMPTS}; else store "$2.left" 0; fi ;;
  *) exit 1 ;;
esac
`;

/**
 * The firmware and boot loader of one host, run in a mount namespace of its own. It boots the slot that is next, and again
 * whenever the host reboots. Arguments: the host's folder, the shared root, the container's name, then options of systemd-nspawn.
 *
 * Each host needs its own cgroup, emptied between boots. With `--keep-unit`, units of the same name would otherwise share one.
 */
export const FIRMWARE_SCRIPT = `set -eu
host=$1 shared=$2 name=$3; shift 3
disk=$host/disk run=$host/run rebooted=133
note() { echo "$(date +%s.%3N) $*" >>"$host/boot.log"; }
load() { if [ -e "$disk/loader" ]; then sh "$disk/loader" "$1"; else unsquashfs -quiet -no-progress -dest "$1" "$disk/$slot.img"; fi; }
groups=
for tree in /sys/fs/cgroup/systemd /sys/fs/cgroup/unified /sys/fs/cgroup; do
  [ ! -e $tree/cgroup.procs ] || groups="$groups $tree/orrery-lab-$name"
done
mkdir -p /run/systemd/nspawn && mount -t tmpfs tmpfs /run/systemd/nspawn
status=$rebooted
while [ $status = $rebooted ] && [ ! -e "$host/off" ]; do
  slot=$(cat "$disk/primary")
  [ "$(cat "$disk/$slot.left")" -gt 0 ] || slot=$(echo "$slot" | tr AB BA)
  left=$(cat "$disk/$slot.left")
  [ "$left" -gt 0 ] || { note "no slot boots"; exit 1; }
  echo $((left - 1)) >"$disk/$slot.left"
  note "boot $slot"
  mount -t tmpfs tmpfs "$run"
  mkdir "$run/changes" "$run/work" "$run/root"
  # RAUC finds the booted slot in /proc/cmdline. For a target below /proc, nspawn looks for the source in the container.
  echo "rauc.slot=$slot" >"$run/changes/.cmdline"
  if load "$run/slot"; then
    mount -t overlay -o "lowerdir=$run/slot:$shared,upperdir=$run/changes,workdir=$run/work" overlay "$run/root"
    ip link del "vb-$name" 2>/dev/null || true
    status=0
    (
      for group in $groups; do mkdir -p "$group"; echo $BASHPID >"$group/cgroup.procs"; done
      echo $BASHPID >"$host/pid"
      exec systemd-nspawn --directory="$run/root" --machine="$name" --bind="$disk:/disk" --bind="$disk/var:/var" \\
        --bind-ro=/.cmdline:/proc/cmdline "$@"
    ) || status=$?
    for group in $groups; do find "$group" -depth -type d -delete || true; done
  fi
  umount -R "$run"
  note "exit $status"
done
ip link del "vb-$name" 2>/dev/null || true
`;

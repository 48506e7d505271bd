# The first process of the lab, and that of each node, sources this. Then it can change no setting of the kernel, and reach no socket in /run.
[ $$ = 1 ] || { echo "Only enclose.sh may start $0." >&2 && exit 2; }
umount -R /sys
mount -t sysfs -o ro sysfs /sys
mount -t cgroup2 none /sys/fs/cgroup
mkdir -p /sys/fs/cgroup/init
echo $$ >/sys/fs/cgroup/init/cgroup.procs
mount --bind /proc/sys /proc/sys
# These belong to the network namespace.
mount --bind /proc/sys/net /proc/sys/net
mount -o remount,bind,ro /proc/sys
[ ! -e /proc/sysrq-trigger ] || mount --bind /dev/null /proc/sysrq-trigger
mount -t tmpfs tmpfs /run
ip link set lo up

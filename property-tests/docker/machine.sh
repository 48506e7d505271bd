# The first process of the lab: makes it a machine on which Docker can run, and runs the command.
set -eu
. "$LAB/seal.sh"
mount --bind "$WORK" "$WORK"
mkdir "$WORK"/etc "$WORK"/etc-work
mount -t overlay -o "lowerdir=/etc,upperdir=$WORK/etc,workdir=$WORK/etc-work" overlay /etc
# Docker passes unknown names on to this server. Nothing listens there.
rm -f /etc/resolv.conf
echo 'nameserver 127.0.0.1' >/etc/resolv.conf
mount -o remount,bind,ro /
mount --make-rshared "$WORK"
mount --make-rshared /run
libraries=$KIT/debian/usr/lib/x86_64-linux-gnu
export LD_LIBRARY_PATH=$libraries XTABLES_LIBDIR=$libraries/xtables DOCKER_HOST=unix://$WORK/docker.sock
"$@"

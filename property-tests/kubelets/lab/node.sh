# The first process of node-N, for one boot. $WORK/node-N/lib is its /var/lib, and removing $WORK/node-N/on cuts its power.
set -eu
. "$LAB/seal.sh"
disk=$WORK/node-$1 address=192.0.2.1$1

# Shows a value in place of the kernel's.
cover() {
  local file
  file=$(mktemp -p /run)
  echo "$2" >"$file"
  mount --bind -o ro "$file" "/proc/sys/$1"
}
cover kernel/random/boot_id "$(cat /proc/sys/kernel/random/uuid)"
# The kubelet ends if it has to set these and cannot.
cover kernel/panic_on_oops 1
cover kernel/panic 10
cover vm/overcommit_memory 1

mkdir -p "$disk"/{lib,log,etc,overlay}
mount --bind "$disk/lib" /var/lib
mount --bind "$disk/log" /var/log
mount -t overlay overlay -o "lowerdir=/etc,upperdir=$disk/etc,workdir=$disk/overlay" /etc
mount --make-rshared /var/lib
mount --make-rshared /run
hostname "node-$1"
rm -f /etc/machine-id /etc/resolv.conf
printf '%032d\n' "$1" >/etc/machine-id
: >/etc/resolv.conf
until ip link set eth0 up 2>/dev/null; do sleep 0.5; done
ip addr add "$address/24" dev eth0

mkdir /run/net.d
cat >/run/net.d/lab.conflist <<END
{"cniVersion": "0.4.0", "name": "lab", "plugins": [{"type": "ptp", "ipam": {"type": "host-local", "dataDir": "/run/cni", "subnet": "10.244.$1.0/24"}}]}
END
cat >/run/containerd.toml <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/box:1"
disable_cgroup = true
disable_apparmor = true
restrict_oom_score_adj = true
cni = { bin_dir = "$KIT/debian/usr/lib/cni", conf_dir = "/run/net.d" }
END
cat >/run/kubelet.yaml <<END
---
{apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration, featureGates: {KubeletInUserNamespace: true},
 cgroupDriver: cgroupfs, cgroupsPerQOS: false, enforceNodeAllocatable: [], failSwapOn: false, oomScoreAdj: 0,
 localStorageCapacityIsolation: false, evictionHard: {}, imageGCHighThresholdPercent: 100, makeIPTablesUtilChains: false,
 volumePluginDir: /run/flex, address: $address}
END

containerd --config /run/containerd.toml >>/var/log/containerd.log 2>&1 &
until ctr -n k8s.io images import "$KIT/box.tar"; do sleep 1; done
# On several cores, the first readiness probe of a container races with its status, and may lose a whole period.
GOMAXPROCS=1 kubelet --config /run/kubelet.yaml --kubeconfig "$KUBECONFIG" --node-ip "$address" >>/var/log/kubelet.log 2>&1 &
touch "$disk/on"
while [ -e "$disk/on" ]; do sleep 1; done

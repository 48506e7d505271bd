# The first process of the lab: starts the control plane, powers the nodes, and runs the command.
set -eu
. "$LAB/seal.sh"
mount --bind "$WORK" "$WORK"
mount -o remount,bind,ro /
ip link add br0 type bridge
ip addr add 192.0.2.1/24 dev br0
ip link set br0 up

start() { "$@" >"$1.log" 2>&1 & }

control_plane() (
  cd "$WORK"
  openssl req -x509 -newkey rsa:2048 -nodes -keyout key -out crt -days 2 -subj /CN=lab -addext subjectAltName=IP:192.0.2.1 2>openssl.log
  token=$(openssl rand -hex 16)
  echo "$token,admin,1,system:masters" >tokens.csv
  cat >"$KUBECONFIG" <<END
{apiVersion: v1, kind: Config, current-context: lab,
 clusters: [{name: lab, cluster: {server: "https://192.0.2.1:6443", certificate-authority: "$WORK/crt"}}],
 users: [{name: lab, user: {token: "$token"}}], contexts: [{name: lab, context: {cluster: lab, user: lab}}]}
END
  start etcd --data-dir /run/etcd
  start kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address 192.0.2.1 --advertise-address 192.0.2.1 \
    --tls-cert-file crt --tls-private-key-file key --token-auth-file tokens.csv --authorization-mode RBAC \
    --service-cluster-ip-range 10.96.0.0/24 --service-account-key-file key --service-account-signing-key-file key \
    --service-account-issuer https://192.0.2.1:6443 --enable-priority-and-fairness=false
  timeout 300 sh -c 'until kubectl get --raw /readyz; do sleep 2; done' >readyz.log 2>&1
  start kube-scheduler --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0
  start kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 --root-ca-file crt \
    --service-account-private-key-file key --flex-volume-plugin-dir /run/flex
)

# Boots a node whenever its first process has ended. It is down so briefly that Kubernetes keeps showing the pods of its last boot as ready.
power() {
  local group=/sys/fs/cgroup/node-$1 first
  while :; do
    mkdir "$group"
    (
      echo $BASHPID >"$group/cgroup.procs"
      exec unshare --net --mount --pid --cgroup --uts --ipc --kill-child --mount-proc bash "$LAB/node.sh" "$1"
    ) &
    until first=$(pgrep -P $!); do sleep 0.2; done
    ip link add "node$1" type veth peer name eth0 address "02:00:00:00:00:0$1" netns "$first"
    ip link set "node$1" master br0 up
    wait $!
    sleep 5
    ip link del "node$1" || true
    find "$group" -depth -type d -exec rmdir {} +
  done
}

control_plane
for number in 1 2; do power $number >"$WORK/node-$number.log" 2>&1 & done
"$@"

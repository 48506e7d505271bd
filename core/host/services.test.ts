import { expect, test } from "vitest";
import { serviceOfScript } from "./services.js";

test.each([
  ["docker run --rm --net host quay.io/coreos/etcd:v3.5.13 --name a", "etcd"],
  ["podman run --replace -d --name x example.org/db:1 /usr/local/bin/etcd", "etcd"],
  ["docker run $FLAGS -e IP=$(hostname -i) \\\n bitnami/etcd@sha256:00", "etcd"],
  ["rkt run --net=host coreos.com/etcd:v3.1.0", "etcd"],
  ["sh -c 'mkdir /x && A=1 exec /opt/bin/kubelet'", "kubelet"],
  ["docker run k8s.gcr.io/hyperkube:v1.18.0 kubelet", "kubelet"],
  ["docker run rancher/k3s server", "k3s"],
  ["docker run ghcr.io/kubereboot/kured:1.16", "kured"],
  ["rpm-ostree upgrade --reboot", "rpm-ostree"],
])("%j starts %s", (script, name) => {
  expect(serviceOfScript(script)?.name).toBe(name);
});

test.each([
  "docker run --name etcd nginx",
  "docker run quay.io/coreos/etcd etcdctl snapshot save /backup",
  "docker run example.org/etcd-browser",
  "docker pull quay.io/coreos/etcd",
  "etcd --version",
  "# kubelet\nchmod +x /opt/bin/kubelet; echo 'done; etcd is next'",
  "cat > /notes <<EOF\netcd runs elsewhere\nEOF",
  "rpm-ostree install vim",
])("%j starts no service that matters", (script) => {
  expect(serviceOfScript(script)).toBeUndefined();
});

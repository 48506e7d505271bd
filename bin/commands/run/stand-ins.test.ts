import { expect, test } from "vitest";
import { inProcess } from "../../testing/in-process.js";
import { scratch } from "../../testing/program.js";

const { at, file } = scratch();

const unit = (command: string) => ({
  systemd: {
    units: [
      {
        name: "a.service",
        enabled: true,
        contents: `[Service]\nExecStart=${command}\n[Install]\nWantedBy=multi-user.target\n`,
      },
    ],
  },
});
const stored = (path: string, inline: string) => ({
  storage: { files: [{ path, contents: { inline } }] },
});
const quadlet = (image: string) =>
  stored(
    "/etc/containers/systemd/a.container",
    `[Container]\nImage=${image}\n[Install]\nWantedBy=multi-user.target\n`,
  );
const KUBELET = unit("/opt/bin/kubelet");
const POD = stored(
  "/etc/kubernetes/manifests/a.yaml",
  "spec:\n  containers:\n    - image: registry.k8s.io/etcd:3.5.13-0\n",
);

function scenario(config: object, extra = ""): string {
  const butane = JSON.stringify({ variant: "flatcar", version: "1.1.0", ...config });
  return file(
    "s.yaml",
    `orrery: 1
name: any
duration: 1m
hosts: [{ name: box, member: false, os: { version: 4230.2.0 }, butane: ${JSON.stringify(butane)} }]
${extra}`,
  );
}

const CRASH = "faults: { plan: [{ at: 30s, for: 30s, kind: crash, host: box }] }";

const remote = (path: string, links: object[] = []) => ({
  storage: { files: [{ path, contents: { source: "https://example.com/a" } }], links },
});
const enabled = (name: string) => ({ systemd: { units: [{ name, enabled: true }] } });
const EXTENSION = remote("/etc/extensions/a.raw");
const K3S = { ...EXTENSION, ...enabled("k3s.service") };
const LINKED = remote("/etc/extensions/a.raw", [
  {
    path: "/etc/systemd/system/multi-user.target.wants/rke2-agent.service",
    target: "/usr/local/lib/systemd/system/rke2-agent.service",
  },
]);
const STARTS = unit("/usr/bin/systemctl enable --now tunnel tunnel.socket b.timer c.path d@1");
const after = (command: string) => ({ ...STARTS, ...stored("/opt/setup.sh", command) });

test.each([
  ["k3s from an extension", "UNKNOWN", K3S, ""],
  ["a described k3s from an extension", "HEALTHY", K3S, "processes: { k3s: {} }"],
  ["a link to rke2 in an extension", "UNKNOWN", LINKED, ""],
  [
    "a remote unit for k3s",
    "UNKNOWN",
    { ...K3S, ...remote("/etc/systemd/system/k3s.service") },
    "",
  ],
  [
    "a k3s that is only stopped",
    "HEALTHY",
    { ...EXTENSION, ...unit("/usr/bin/systemctl stop k3s") },
    "",
  ],
  ["an extension named k3s", "UNKNOWN", remote("/etc/extensions/k3s-v1.31.raw"), ""],
  ["an extension named kubernetes", "UNKNOWN", remote("/etc/extensions/kubernetes.raw"), ""],
  ["an extension named kubectl", "HEALTHY", remote("/etc/extensions/kubectl.raw"), ""],
  ["a remote installer of rke2", "UNKNOWN", remote("/opt/install_rke2.sh"), ""],
  ["k3s from its installer", "UNKNOWN", after("curl -sfL https://get.k3s.io | sh -"), ""],
  ["units from an extension", "HEALTHY", { ...EXTENSION, ...STARTS }, ""],
  ["units from a package", "HEALTHY", after("rpm-ostree install -A tunnel"), ""],
  ["units from another image", "HEALTHY", after("bootc switch example.com/os"), ""],
  ["units from an installer", "HEALTHY", after("curl https://example.com | sh -"), ""],
  ["units that nothing installs", "UNHEALTHY", after("# dnf install tunnel"), ""],
  ["a kubelet", "UNKNOWN", KUBELET, ""],
  ["kured in a container", "UNKNOWN", unit("/usr/bin/podman run kubereboot/kured"), ""],
  ["a lock server in a quadlet", "UNKNOWN", quadlet("quay.io/coreos/airlock"), ""],
  ["etcd with peers in DNS", "UNKNOWN", unit("/usr/bin/etcd --discovery-srv example.com"), ""],
  ["etcd in a static pod", "UNKNOWN", POD, ""],
  ["a kubelet and defaults for all processes", "UNKNOWN", KUBELET, 'processes: { "*": {} }'],
  ["a kubelet and a lasting crash", "UNHEALTHY", KUBELET, CRASH],
  ["a described kubelet", "HEALTHY", KUBELET, 'processes: { "a.service": {} }'],
  ["a described static pod", "HEALTHY", POD, "processes: { etcd: {} }"],
  ["the kubelet of a simulated node", "HEALTHY", KUBELET, "kubernetes: { controller: kured }"],
  ["a web server", "HEALTHY", unit("/usr/bin/docker run nginx"), ""],
  ["a web server in a quadlet", "HEALTHY", quadlet("docker.io/nginx"), ""],
])("a host with %s is %s", async (_, verdict, config, extra) => {
  const { out, err } = await inProcess(
    "run",
    scenario(config, extra),
    "--out",
    at("a.orlog"),
    "--overwrite",
  );
  expect(out + err).toMatch(new RegExp(`^cluster +${verdict}$`, "m"));
});

test("a run names the units that it assumes or misses, and its log repeats", async () => {
  const words = ["--out", at("c.orlog"), "--overwrite"];
  const missing = await inProcess("run", scenario(STARTS), ...words);
  expect(missing.err).toContain("tunnel.service, which the config neither writes nor installs");
  const assumed = await inProcess("run", scenario({ ...EXTENSION, ...STARTS }), ...words);
  expect(assumed.out).toContain("tunnel.service runs as a stand-in");
  expect(await inProcess("verify", at("c.orlog"))).toMatchObject({ code: 0 });
});

test("run, explain and check all name a stand-in and how to describe it, and a judge cannot tell", async () => {
  const path = scenario(KUBELET);
  const log = at("b.orlog");
  for (const words of [
    ["run", path, "--out", log],
    ["explain", log],
    ["explain", log, "--json"],
    ["check", path, "--seeds", "2"],
  ]) {
    const { code, out, err } = await inProcess(...words);
    const text = (out + err).replace(/\s+/g, " ");
    expect(text).toMatch(/kubelet in a.service is only a stand-in.*`kubernetes:`.*`processes:/);
    expect(text).not.toContain("Nothing went wrong");
    expect(code).toBe(words[0] === "explain" ? 0 : 3);
  }
});

const cloudConfig = (...units: string[]) => {
  const coreos = {
    fleet: { etcd_servers: "http://192.168.7.1:2379" },
    units: units.map((name) => ({ name, command: "start" })),
  };
  return JSON.stringify(`#cloud-config\n${JSON.stringify({ coreos })}`);
};
const WORKER = `{ name: work, member: false, os: { version: 1000.0.0 }, cloud_config: ${cloudConfig("fleet.service")} }`;

test.each([
  ["a worker whose server is a host", "192.168.7.1", WORKER, /HEALTHY/],
  ["a worker whose server is none", "192.168.9.1", WORKER, /UNKNOWN.*etcd server 192\.168\.7\.1/s],
  ["a member, whose own etcd serves it", "192.168.9.1", "", /HEALTHY/],
])("etcd_servers of %s", async (_, address, worker, health) => {
  const config = cloudConfig("etcd2.service", "fleet.service");
  const member = `{ name: core, address: ${address}, os: { version: 1000.0.0 }, cloud_config: ${config} }`;
  const text = `orrery: 1\nname: workers\nduration: 30s\nhosts: [${member}, ${worker}]`;
  expect((await inProcess("run", file("workers.yaml", text))).out).toMatch(health);
});

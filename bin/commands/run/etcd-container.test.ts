import { expect, test } from "vitest";
import { inProcess } from "../../testing/in-process.js";
import { scratch } from "../../testing/program.js";

const { at, file } = scratch();

const HOSTS = ["a", "b", "c"];
const IMAGE = "quay.io/coreos/etcd:v3.5.13";
const VOLUME = "-v /var/lib/etcd:/data:rw,Z";
const FLAGS = `--name etcd --net host --env-file /etc/etcd.env ${VOLUME}`;

const settingsOf = (name: string) => `# etcd
ETCD_NAME=${name}
ETCD_DATA_DIR=/data/member
ETCD_INITIAL_ADVERTISE_PEER_URLS=http://${name}.example.com:2380
ETCD_LISTEN_PEER_URLS=http://0.0.0.0:2380
ETCD_INITIAL_CLUSTER=${HOSTS.map((host) => `${host}=http://${host}.example.com:2380`).join(",")}
`;

const asYaml = (variables: string) =>
  variables.replace(
    /^ETCD_(\w+)=/gm,
    (_, name: string) => `${name.toLowerCase().replaceAll("_", "-")}: `,
  );

/** Runs three hosts that have these lines in the unit of their etcd. Returns the report and the records. */
async function run(lines: string, extra = "") {
  const contents = `[Service]\nRestart=always\nRestartSec=2\n${lines}\n[Install]\nWantedBy=multi-user.target\n`;
  const hosts = HOSTS.map((name) => ({
    name,
    os: { version: "4230.2.0" },
    butane: JSON.stringify({
      variant: "flatcar",
      version: "1.1.0",
      storage: {
        files: [
          { path: "/etc/etcd.env", contents: { inline: settingsOf(name) } },
          { path: "/etc/etcd/etcd.yaml", contents: { inline: asYaml(settingsOf(name)) } },
        ],
      },
      systemd: { units: [{ name: "store.service", enabled: true, contents }] },
    }),
  }));
  const text = `orrery: 1\nname: any\nduration: 3m\nhosts: ${JSON.stringify(hosts)}\nexpect: [{ leader: exactly-one }]\n${extra}`;
  const log = at("a.orlog");
  const { code, out, err } = await inProcess(
    "run",
    file("s.yaml", text),
    "--out",
    log,
    "--overwrite",
  );
  return { code, report: out + err, records: (await inProcess("log", log)).out };
}

const KILL = "{ at: 50s, for: 5s, kind: kill-process, host: a, unit: store.service }";
const FAULTS = `faults: { plan: [${KILL}, { at: 80s, for: 5s, kind: crash, host: b }] }`;
const REMOVED = `ExecStart=/usr/bin/docker run --rm ${FLAGS} ${IMAGE}`;

test.each([
  ["docker run --rm", REMOVED],
  [
    "docker with a configuration file",
    `ExecStart=docker run --rm --net host ${VOLUME} -v /etc/etcd:/conf:ro ${IMAGE} etcd --config-file /conf/etcd.yaml`,
  ],
  [
    "docker run -d and logs -f",
    `ExecStartPre=docker run -d ${FLAGS} ${IMAGE}\nExecStart=docker logs -f etcd\nExecStop=docker stop etcd\nExecStopPost=docker rm etcd`,
  ],
  [
    "docker create and start",
    `ExecStartPre=-docker rm -f etcd\nExecStartPre=docker container create ${FLAGS} ${IMAGE}\nExecStart=docker start -a etcd`,
  ],
  [
    "podman run",
    `Type=exec\nExecStartPre=-podman rm etcd\nExecStart=podman run ${FLAGS} ${IMAGE}\nExecStop=podman stop etcd`,
  ],
  [
    "podman under conmon",
    `Type=notify\nExecStart=podman run -d --replace --sdnotify=conmon --cidfile=%t/id ${FLAGS} ${IMAGE}\nExecStop=podman stop --ignore --cidfile=%t/id`,
  ],
  [
    "podman as a forking service",
    `Type=forking\nPIDFile=%t/etcd.pid\nExecStart=podman run -d --replace ${FLAGS} ${IMAGE}\nExecStop=podman stop etcd`,
  ],
  [
    "a script",
    `Type=notify\nExecStart=/bin/sh -c "podman rm etcd || true; exec podman run ${FLAGS} ${IMAGE} etcd --enable-v2"`,
  ],
  [
    "Flatcar's wrapper",
    "Type=notify\nEnvironment=ETCD_IMAGE_TAG=v3.5.13\nEnvironmentFile=/etc/etcd.env\nExecStart=/usr/lib/flatcar/etcd-wrapper",
  ],
])("etcd under %s forms a cluster that outlives a kill and a crash", async (_, lines) => {
  const { code, report, records } = await run(lines, FAULTS);
  expect(report).toMatch(/^cluster +(HEALTHY|RECOVERED)$/m);
  expect(report).not.toContain("containers:");
  expect(records.match(/ etcd\.ready/g)).toHaveLength(5);
  expect(code).toBe(0);
});

test("docker starts a detached container again after a crash, if it has a restart policy", async () => {
  const lines = `Type=oneshot\nRestart=no\nRemainAfterExit=yes\nExecStart=-docker run -d --restart always ${FLAGS} ${IMAGE}`;
  const { records } = await run(lines, FAULTS.replace(`${KILL},`, ""));
  expect(records.match(/ etcd\.ready/g)).toHaveLength(4);
});

test("a member without a volume loses its data with its container, and cannot come back", async () => {
  const { report, records } = await run(REMOVED.replace(VOLUME, "-v /a:/dat"), FAULTS);
  expect(records).toContain("deleted with its container");
  expect(records).toContain("has already been bootstrapped");
  expect(report).toMatch(/^cluster +UNHEALTHY$/m);
});

test("a container that nobody removes keeps its name from the next one", async () => {
  const { report, records } = await run(REMOVED.replace("--rm", ""), FAULTS);
  expect(records).toMatch(/container\.refused/);
  expect(report).toMatch(/^cluster +UNHEALTHY$/m);
});

test("ExecStop= ends a detached member as soon as its client has exited", async () => {
  const { code } = await run(`${REMOVED.replace("--rm", "--rm -d")}\nExecStop=docker stop etcd`);
  expect(code).toBe(1);
});

test.each([
  ["a missing file", REMOVED.replace("etcd.env", "other.env")],
  ["unknown peers", `${REMOVED} --initial-cluster x=http://x.org:2380,y=http://y.org:2380`],
  ["a subcommand", `${REMOVED} etcd gateway start`],
])("a container with %s stays a stand-in", async (_, lines) => {
  expect((await run(lines)).report).toMatch(/etcd in store.service is only a\s+stand-in/);
});

test("the report and explain name the peer URL on which no member listens", async () => {
  const { code, report } = await run(`${REMOVED} etcd --listen-peer-urls http://127.0.0.1:2380`);
  expect(report).toContain("peers cannot connect to etcd at http://a.example.com:2380");
  expect(code).toBe(1);
  expect((await inProcess("explain", at("a.orlog"))).out).toContain("--listen-peer-urls");
});

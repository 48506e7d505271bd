import { expect, test, vi } from "vitest";
import { HOUR, SECOND } from "../../../core/kernel/index.js";
import type { HostStatus } from "../../../core/operate/status/index.js";
import { parseStatus, readStatus } from "./read.js";
import { lookAt, type MockHost, NOW, prints } from "./testing/mock-host.js";

function statusOf(host: MockHost): HostStatus {
  const status = parseStatus("h", lookAt(host));
  if (status === null) throw new Error("no status");
  return status;
}

/** `*`: booted. `>`: next. */
const slotsOf = ({ slots }: HostStatus): string[] =>
  slots.map(
    (s) => `${s.isBooted ? "*" : ""}${s.isNext ? ">" : ""}${s.name} ${s.version} ${s.state}`,
  );

const ACTIVE = "ActiveState=active\nSubState=running\nResult=success";

function raucHost(primary: string | null, states: readonly string[], more = {}): MockHost {
  const slots = states.map((boot_status, i) => ({
    [`rootfs.${i}`]: {
      bootname: "AB"[i],
      state: i === 0 ? "booted" : "inactive",
      boot_status,
      slot_status: i === 0 ? {} : { bundle: { version: "2" }, installed: { timestamp: "2030" } },
    },
  }));
  const rauc = prints({ boot_primary: primary, slots: [...slots.reverse(), { "app.0": {} }] });
  return { files: { "etc/rauc/system.conf": "" }, programs: { rauc, ...more } };
}

test.each([
  ["rootfs.1", ["good", "good"], ["*rootfs.0 1 good", ">rootfs.1 2 trying"]],
  ["rootfs.0", ["good", "bad"], ["*>rootfs.0 1 good", "rootfs.1 2 bad"]],
  [null, ["bad", "bad"], ["*rootfs.0 1 trying", "rootfs.1 2 bad"]],
])("RAUC with the primary slot %s", (primary, states, slots) => {
  const status = statusOf(raucHost(primary, states));
  expect(slotsOf(status)).toEqual(slots);
  expect(status.needsReboot).toBe(primary === "rootfs.1");
});

// The host has run for 25 hours. Each row has the hours since the activation of the booted slot and of the next one.
test.each([
  ["a fallback after an update", 30, 90, "1", "", false],
  ["a fallback after a downgrade", 30, 90, "3", "", false],
  ["a fallback if a clock was behind", 9_000, 90, "1", "", false],
  ["a fallback if a clock was ahead", 30, -90, "1", "", false],
  ["armed by an installation", 30, 1, "3", "", true],
  ["armed by an operator who goes back", 30, 0, "1", "", true],
  ["armed although a clock was ahead", -90, 1, "3", "", true],
  ["armed by mark-bad", 30, 90, "1", "marked slot a as bad", true],
])(
  "beside a booted slot without attempts, the next is %s",
  (_, own, other, version, journal, isArmed) => {
    const written = (version: string, hours: number) => ({
      bundle: { version },
      activated: { timestamp: new Date((NOW - hours * 3_600) * 1_000).toISOString() },
    });
    const slots = [
      { a: { bootname: "A", state: "booted", boot_status: "bad", slot_status: written("2", own) } },
      { b: { bootname: "B", boot_status: "good", slot_status: written(version, other) } },
    ];
    const programs = { rauc: prints({ boot_primary: "b", slots }), journalctl: prints(journal) };
    expect(statusOf(raucHost(null, [], programs)).needsReboot).toBe(isArmed);
  },
);

test("a slot of RAUC has its own checksum and those of its children", () => {
  const written = (sha256: string) => ({ checksum: { sha256 } });
  const slots = [
    { "rootfs.0": { class: "rootfs", bootname: "A", state: "booted", slot_status: written("a") } },
    { "rootfs.1": { class: "rootfs", bootname: "B", slot_status: {} } },
    { "appfs.0": { class: "appfs", parent: "rootfs.0", slot_status: written("b") } },
    { "loader.0": { class: "loader", parent: null, slot_status: written("c") } },
  ];
  const status = statusOf(raucHost(null, [], { rauc: prints({ slots }) }));
  expect(status.slots.map(({ checksums }) => checksums)).toEqual([
    { rootfs: "a", appfs: "b" },
    undefined,
  ]);
});

test("a host with slots needs a reboot if a package says so", () => {
  const host = raucHost("rootfs.0", ["good", "good"]);
  const files = { ...host.files, "run/reboot-required": "" };
  expect(statusOf({ ...host, files }).needsReboot).toBe(true);
});

test("RAUC's last error is kept without the secrets in its URL", () => {
  const busctl = prints('s "idle"\ns "cannot get https://me:hunter2@cdn/os.raucb?token=abc now"');
  const { installError } = statusOf(raucHost("rootfs.0", ["good", "bad"], { busctl }));
  expect(installError).toBe("cannot get https://cdn/os.raucb now");
});

const partition = (number: number, name: string, attributes: string) =>
  `  270336  2097152  ${number}  Label: "${name}"\n    Type: Alias\n    UUID: 1\n    Attr: ${attributes}`;

const FLATCAR = {
  files: {
    "usr/share/flatcar/update.conf": "REBOOT_STRATEGY=reboot\n",
    "etc/flatcar/update.conf":
      'REBOOT_STRATEGY="etcd-lock"\nDOWNLOAD_PASSWORD=hunter2\nLOCKSMITHD_REBOOT_WINDOW_START="Thu 04:00"\nLOCKSMITHD_REBOOT_WINDOW_LENGTH=1h',
    "proc/9/comm": "locksmithd\n",
    "proc/9/cmdline": "locksmithd\0",
    "proc/9/environ": "LOCKSMITHD_GROUP=db\0LOCKSMITHD_ETCD_PASSWORD=hunter2\0",
  },
  programs: {
    update_engine_client: `echo 'I0101 log line' >&2\n${prints(`LAST_CHECKED_TIME=${NOW - 60}\nCURRENT_OP=UPDATE_STATUS_UPDATED_NEED_REBOOT\nNEW_VERSION=2`)}`,
    rootdev: "echo /dev/vda3",
    cgpt: prints(
      `${partition(3, "USR-A", "priority=1 tries=0 successful=1")}\n${partition(4, "USR-B", "priority=2 tries=1 successful=0")}`,
    ),
    curl: `for url; do :; done; printf '{"node":{"key":"%s","value":"%s","modifiedIndex":7}}' "$url" '{\\"max\\":1,\\"holders\\":[\\"other\\"]}'`,
  },
  units: { "update-engine.service": ACTIVE, "locksmithd.service": ACTIVE },
};

test("Flatcar has its partitions, its agents and the lock of its group", () => {
  expect(lookAt(FLATCAR)).not.toContain("hunter2");
  const status = statusOf(FLATCAR);
  expect(slotsOf(status)).toEqual(["*USR-A 1 good", ">USR-B 2 trying"]);
  expect(status).toMatchObject({
    agents: [
      { name: "update-engine", state: "UPDATED_NEED_REBOOT", askedAgo: 60 * SECOND },
      { name: "locksmithd", reboots: true, strategy: "etcd-lock", window: "Thu 04:00 for 1h" },
    ],
    lock: { group: "db", max: 1, holders: ["other"], revision: 7 },
  });
});

test("without root and sudo, the status says what it cannot know", () => {
  const denied = { id: "echo 500", sudo: "exit 1", cgpt: "echo 'Permission denied' >&2; exit 1" };
  const status = statusOf({ ...FLATCAR, programs: { ...FLATCAR.programs, ...denied } });
  expect(status).toMatchObject({ slots: [], needsReboot: true, unread: { slots: "needs root" } });
});

test("a deployment that Zincati has locked is not the next, and an agent that no longer asks is in trouble", () => {
  const deployments = [
    { checksum: "new", version: "2", staged: true, "finalization-locked": true },
    { checksum: "old", version: "1", booted: true },
  ];
  const status = statusOf({
    files: {
      "run/ostree-booted": "",
      "usr/lib/zincati": "",
      "run/zincati/public/metrics.promsock": "",
    },
    programs: {
      "rpm-ostree": prints({ deployments, transaction: null }),
      bootc: "exit 1",
      socat: prints(
        `zincati_update_agent_last_refresh_timestamp ${NOW - 3_600}\nzincati_updates_strategy_mode{strategy="periodic"} 1`,
      ),
    },
    units: { "zincati.service": `${ACTIVE}\nStatusText=polling (last checked Thu 12:00)` },
  });
  expect(slotsOf(status)).toEqual(["new 2 trying", "*>old 1 good"]);
  expect(status.needsReboot).toBe(true);
  expect(status.agents).toMatchObject([
    {
      state: "polling",
      strategy: "periodic",
      askedAgo: HOUR,
      trouble: "it has stopped asking for updates",
    },
  ]);
});

test.each([
  [
    { staged: { downloadOnly: true, image: { imageDigest: "c" } } },
    ["c null trying", "*>b 1 good", "a 0 good"],
  ],
  [{ staged: { image: { imageDigest: "c" } } }, [">c null trying", "*b 1 good", "a 0 good"]],
  [{ rollbackQueued: true }, ["*b 1 good", ">a 0 good"]],
])("bootc with %j", (more, slots) => {
  const image = (imageDigest: string, version: string) => ({ image: { imageDigest, version } });
  const bootc = prints({
    status: { staged: null, booted: image("b", "1"), rollback: image("a", "0"), ...more },
  });
  const status = statusOf({
    files: { "run/ostree-booted": "", "run/reboot-required": "" },
    programs: { bootc, "rpm-ostree": "exit 1" },
    units: { "bootc-fetch-apply-updates.timer": `${ACTIVE}\nLastTriggerUSecMonotonic=1d 250ms` },
  });
  expect(slotsOf(status)).toEqual(slots);
  expect(status.needsReboot).toBe(!slots.includes("*>b 1 good"));
  expect(status.agents).toMatchObject([{ reboots: true, askedAgo: HOUR }]);
});

test.each([
  [2, ["*1 1 good", ">2 2 trying"]],
  [0, ["*>1 1 good", "2 2 bad"]],
])("sysupdate's newest version with %i tries left", (tries, slots) => {
  const details = prints({ contents: [{ "tries-left": tries }] });
  const programs = {
    "systemd-sysupdate": `case $5 in 2) ${details}\n;; *) ${prints({ current: "2" })}\n;; esac`,
    "systemd-bless-boot": "echo good",
  };
  expect(slotsOf(statusOf({ files: { "etc/sysupdate.d/root.conf": "" }, programs }))).toEqual(
    slots,
  );
});

test.each([
  [{ "boot/vmlinuz-6.1.0-9-amd64": "", "boot/vmlinuz-6.2.0-1-rt-amd64": "" }, undefined],
  [{ "boot/vmlinuz-6.1.0-10-amd64": "" }, "kernel 6.1.0-10-amd64"],
  [
    { "run/reboot-required": "", "run/reboot-required.pkgs": "libc6\ndbus\nlibc6\n" },
    "dbus, libc6",
  ],
])("Debian with %j", (files, rebootFor) => {
  const status = statusOf({ files, programs: { dpkg: "" } });
  expect([status.system, status.needsReboot, status.rebootFor]).toEqual([
    "packages",
    rebootFor !== undefined,
    rebootFor,
  ]);
});

const ETCD = {
  "proc/7/comm": "etcd\n",
  "proc/7/environ": "ETCD_HEARTBEAT_INTERVAL=250\0",
  "proc/7/root/k.pem": "",
  "proc/7/cmdline":
    "etcd\0--listen-client-urls=https://10.0.0.1:2379\0--cert-file\0/c.pem\0--key-file=/k.pem\0--election-timeout\x002500\0",
};

test("the member is asked with its own address and certificates, and its ID keeps all 64 bits", () => {
  const status =
    '{"header":{"cluster_id":255,"member_id":18446744073709551614},"leader":18446744073709551614,"raftTerm":4}';
  const members = '{"members":[{"ID":18446744073709551614,"name":"a"},{"ID":2,"isLearner":true}]}';
  const etcdctl = `case "$*" in *=https://10.0.0.1:2379*--cert=/c.pem*/proc/7/root/k.pem*) ;; *) exit 1;; esac
case "$*" in *member*) echo '${members}';; *) echo '[{"Status":${status}}]';; esac`;
  expect(statusOf({ files: ETCD, programs: { etcdctl } }).etcd).toMatchObject({
    id: "fffffffffffffffe",
    role: "leader",
    term: 4,
    voters: 1,
    cluster: "00000000000000ff",
    heartbeat: 250_000,
    election: 2_500_000,
  });
});

test.each<[MockHost, string | undefined]>([
  [{}, undefined],
  [{ units: { "etcd.service": "ActiveState=inactive\nUnitFileState=disabled" } }, undefined],
  [{ units: { "etcd.service": "ActiveState=failed" } }, "down"],
  [{ files: ETCD, programs: { curl: "echo 'Connection refused'; exit 7" } }, "down"],
  [{ files: ETCD, programs: { curl: "echo 'SSL connection timeout'; exit 28" } }, "down"],
  [{ files: ETCD, programs: { curl: "echo 'alert bad certificate'; exit 56" } }, "unknown"],
  [{ files: ETCD }, "unknown"],
])("a member that gives no status is missing, down or unknown: %#", (host, role) => {
  expect(statusOf(host).etcd?.role).toBe(role);
});

test.each([
  ["applies entries", "$((n * 10))", "$((n * 10))", "behind"],
  ["has entries to apply", "20", "10", "behind"],
  ["gets no entries", "10", "10", "no-read"],
])("a member that cannot read and %s", (_, committed, applied, trouble) => {
  const etcdctl = `case "$*" in *status) ;; *) echo 'context deadline exceeded'; exit 1;; esac
echo >>$0.calls; n=$(grep -c '' $0.calls)
echo '{"level":"warn","msg":"unrecognized environment variable"}' >&2
echo '[{"Status":{"header":{"member_id":1},"leader":2,"raftIndex":'${committed}',"raftAppliedIndex":'${applied}'}}]'`;
  const { etcd } = statusOf({ files: ETCD, programs: { etcdctl } });
  expect(etcd).toMatchObject({ role: "follower", trouble });
});

test("the etcd of a pod with its own network is no member, although the host has its port open", () => {
  const tcp =
    "   0: 00000000:094B 00000000:0000 0A 00000000:00000000 00:00000000 00000000 0 0 77 1";
  const files = { ...ETCD, "proc/7/net/dev": "", "proc/net/dev": "", "proc/net/tcp": tcp };
  expect(statusOf({ files }).etcd).not.toBeNull();
  expect(
    statusOf({ files: { ...files, "proc/7/cgroup": "0::/kubepods.slice/x" } }).etcd,
  ).toBeNull();
});

test("a rollout's note and claim are read, and a damaged one is unknown", () => {
  const note = {
    phase: "rebooting",
    version: "2",
    from: "A",
    bootId: "earlier",
    driver: "me",
    failure: null,
  };
  const rest = { isMember: false, oldError: "", rolloutAt: 0, hostAt: 0 };
  const files = {
    "var/lib/orrery/note": JSON.stringify({ ...note, ...rest }),
    "var/lib/orrery/claim": JSON.stringify({ driver: "me", beat: 1, expires: 30 * SECOND }),
  };
  const renewed = (ago: number) =>
    statusOf({ files, programs: { stat: `echo ${NOW - ago}` } }).rollout;
  expect(renewed(5)).toEqual({
    claim: { driver: "me", isAlive: true },
    update: { version: "2", phase: "rebooting", hasRebooted: true, failure: null },
  });
  expect(renewed(60)?.claim?.isAlive).toBe(false);
  const confirmed = (more: object) => {
    const text = JSON.stringify({ ...note, ...rest, phase: "confirmed", ...more });
    return statusOf({ files: { "var/lib/orrery/note": text } }).rollout?.update;
  };
  expect([confirmed({}), confirmed({ isOut: true })?.isOut]).toEqual([undefined, true]);
  expect(statusOf({ files: { "var/lib/orrery/note": "{" } }).unread?.rollout).toBe(
    "its note is damaged",
  );
});

test("output that is cut off, or from something else, is no status", async () => {
  const read = (stdout: string) =>
    readStatus({ run: async () => ({ code: 1, stdout, stderr: "" }) }, "h");
  const output = lookAt({});
  expect((await read(`Welcome!\r\n${output}`)).status).toMatchObject({
    system: "unknown",
    version: "1",
  });
  expect(await read(output.slice(0, -40))).toMatchObject({
    error: expect.stringContaining("cut off"),
  });
  expect(await read("Please login as core")).toMatchObject({
    error: expect.stringContaining("as core"),
  });
});

test.each([
  [undefined, 4],
  [15_000, 4],
  [60_000, 15],
])("a look with the limit %s ms gives each command %i s", async (timeoutMs, seconds) => {
  const run = vi.fn(async (_script: string) => ({ code: 1, stdout: "", stderr: "" }));
  await readStatus({ run }, "h", { timeoutMs, sudo: false });
  expect(run.mock.lastCall?.[0]).toContain(`limit='timeout ${seconds}'`);
});

import { describe, expect, test } from "vitest";
import { importTexts } from "../../../../adapters/explain/import/testing/import-texts.js";
import { errorIn, fieldsOf } from "../../../../core/view/index.js";
import { facts, Timeline } from "../../timeline/index.js";
import { earlierIn, problemsIn, storyOf } from "../index.js";

const at = (second: number): string => new Date(Date.UTC(2025, 2, 10, 10, 0, second)).toISOString();

/** A line of a journal, so many seconds after ten o'clock. */
const line = (second: number, text: string): string => `${at(second).slice(0, 19)}+0000 h1 ${text}`;

const times = (count: number, from: number, every: number, text: (i: number) => string): string[] =>
  Array.from({ length: count }, (_, i) => line(from + i * every, text(i)));

/** Two hours in which systemd runs a timer. */
const QUIET = times(120, 0, 60, () => "systemd[1]: Finished motdgen.service - Generate motd.");

const logrus = (tag: string, level: string, message: string): string =>
  `${tag}[7]: level=${level} msg="${message}"`;

function read(...lines: readonly string[]): Timeline {
  const { header, records } = importTexts({ "h1.log": [...lines].sort().join("\n") });
  return Timeline.of(header, records);
}

test.each([
  ["open /var/lib/a: no space left on device", "disk-full"],
  ["inotify_add_watch /sys/fs/cgroup/a: no space left on device", "inotify-limit"],
  ["failed to create fsnotify watcher: too many open files", "inotify-limit"],
  ["accept tcp 192.0.2.1:2379: accept4: too many open files", "file-limit"],
  ["unable to load config: open /etc/a.yaml: permission denied", "permission-denied"],
  ['nodes is forbidden: User "system:node:a" cannot list nodes', "permission-denied"],
  ['nodes is forbidden: User "system:anonymous" cannot list nodes', undefined],
  ["deadline exceeded: dial tcp: lookup a on 192.0.2.1:53: read udp: i/o timeout", "dns-failure"],
  ["x509: certificate has expired or is not yet valid: current time A is before B", "clock-skew"],
  ['syntax error at or near ")"', undefined],
  ["dial tcp 192.0.2.1:2380: connect: connection refused", ""],
  ["unable to load config: dial tcp 192.0.2.1:6443: connect: connection refused", ""],
  ["unable to load config: unexpected EOF", "bad-configuration"],
  ["cannot lock data dir: open /a: permission denied", "permission-denied"],
  ["lookup a on 192.0.2.1:53: dial udp: connect: network is unreachable", "network"],
  ["failed to watch pods: dial tcp: socket: too many open files", "file-limit"],
  ["stale GroupVersion discovery: metrics.k8s.io/v1beta1", undefined],
  ["read /dev/ptmx: input/output error", undefined],
  ["pull access denied, repository does not exist", undefined],
])("the error %s names the cause %s", (text, cause) => {
  expect(errorIn(text)?.cause).toBe(cause);
});

test("lines that differ in numbers and paths are one complaint, until they pause", () => {
  const text = (i: number) => logrus("kubelet", "error", `cannot mount /pods/${i}/v for 0x${i}f`);
  const timeline = read(...times(12, 0, 5, text), ...times(2, 3_600, 5, text));
  expect([...facts(timeline, ["log.complaint"])].map(({ fields }) => fields)).toMatchObject([
    { count: 12, lasted: 55e6, earlier: 0 },
    { count: 2, lasted: 5e6, earlier: 1 },
  ]);
});

describe("among any number of harmless lines", () => {
  const denied = "cannot do the new thing: permission denied";

  test.each([
    ["a fatal line", "permission-denied", [line(600, logrus("shop", "fatal", denied))]],
    [
      "a fatal line that no table knows",
      "unknown",
      [line(600, logrus("kubelet", "fatal", "no luck"))],
    ],
    [
      "an error that lasts",
      "permission-denied",
      times(9, 600, 5, () => logrus("kubelet", "error", denied)),
    ],
    [
      "what k3s tries for ever at level info",
      "dns-failure",
      times(9, 600, 5, () => logrus("k3s", "info", "Waiting: lookup a: no such host")),
    ],
    [
      "an attempt that keeps failing at level info",
      "unknown",
      times(30, 6_200, 35, () => logrus("k3s", "info", "Failed to ask: context deadline exceeded")),
    ],
    [
      "a new error of another program",
      "unknown",
      times(60, 6_840, 5, () => logrus("shop", "error", denied)),
    ],
  ])("%s gives %s, and is quoted", (_, kind, lines) => {
    const story = storyOf(read(...QUIET, ...lines));
    expect(story.rootCause.kind).toBe(kind);
    expect(story.problem).not.toBeNull();
    expect(lines[0]).toContain(story.lines?.[0]?.text);
  });

  test("a program that has always complained is named, and is no incident", () => {
    const story = storyOf(
      read(...QUIET, ...times(120, 0, 60, () => logrus("shop", "error", denied))),
    );
    expect(story.rootCause.kind).toBe("none");
    expect(story.notKnown).toEqual(["whether the repeated complaints of shop matter"]);
  });
});

describe("the course of a complaint", () => {
  const error = () => logrus("kubelet", "error", "cannot list: permission denied");
  const started = line(0, "systemd[1]: Started kubelet.service - The Node Agent.");
  const ready = line(100, logrus("kubelet", "info", "ready"));
  const disk = () => "kernel: EXT4-fs error (device sdb1): reading directory";
  const audit = () => 'kernel: audit: type=1400 apparmor="DENIED" operation="open"';
  const retry = () => logrus("k3s", "info", "Waiting to join: password rejected");

  test.each([
    ["just after a start", "start", "none", [started, ...times(9, 5, 5, error), ready]],
    ["at the top of an excerpt", "over", "permission-denied", [...times(9, 5, 5, error), ready]],
    [
      "after which its program is silent",
      "over",
      "permission-denied",
      [started, ...times(9, 5, 5, error)],
    ],
    [
      "from a start to the end",
      "lasting",
      "permission-denied",
      [started, ...times(119, 5, 60, error)],
    ],
    ["every half hour", "recurring", "none", times(4, 600, 1_800, error)],
    ["that no longer comes back", "over", "none", times(3, 600, 700, error)],
    ["of the kernel, older than the log", "lasting", "unknown", times(120, 0, 60, disk)],
    ["of hours, before five quiet minutes", "lasting", "unknown", times(228, 0, 30, disk)],
    ["in audit records", "lasting", "none", times(120, 0, 60, audit)],
    ["in an endless retry", "lasting", "unknown", times(120, 0, 60, retry)],
    ["in a retry that has worked", "over", "none", times(20, 0, 60, retry)],
  ])("%s is %s, and gives %s", (_, course, kind, lines) => {
    const story = storyOf(read(...QUIET, ...lines));
    expect(story).toMatchObject({ rootCause: { kind }, lines: [{ course }] });
  });

  test.each([
    ["h1", "over"],
    ["h2", "lasting"],
  ])("that ends a file of h1, beside later lines of %s, is %s", (host, course) => {
    const { header, records } = importTexts({
      "journal.log": QUIET.join("\n").replaceAll(" h1 ", ` ${host} `),
      "kubelet.log": line(600, error()),
    });
    expect(storyOf(Timeline.of(header, records)).lines).toMatchObject([{ course }]);
  });
});

describe("the order of an answer", () => {
  const denied = () => logrus("kubelet", "error", "cannot list: permission denied");
  const start = (second: number): string[] => [
    line(second, "systemd[1]: Started kubelet.service - The Node Agent."),
    ...times(3, second + 1, 1, denied),
    line(second + 20, logrus("kubelet", "info", "ready")),
  ];
  const killed = line(600, "kernel: Out of memory: Killed process 7 (shop)");
  const failing = (tag: string, count: number): string[] =>
    times(count, 7_200 - 30 * count, 30, () => logrus(tag, "error", "no luck"));

  test("what lasts comes before what has passed, which says so", () => {
    expect(storyOf(read(...QUIET, killed)).sentence).toMatch(/last seen 1 h 49 min before the end/);
    expect(storyOf(read(...QUIET, killed, ...failing("kubelet", 9))).sentence).toMatch(
      /^kubelet .*\)$/,
    );
  });

  test("of two that last, the longer comes first", () => {
    const lines = [...failing("kubelet", 5), ...failing("containerd", 240)];
    const texts = problemsIn(read(...QUIET, ...lines)).map(({ text }) => text);
    expect(texts.find((text) => text.includes("reported"))).toMatch(/^containerd/);
  });

  test.each([
    [1, "unknown"],
    [5, "none"],
  ])("a start in a log of %d minutes gives %s, and no advice", (minutes, kind) => {
    const story = storyOf(read(...QUIET.slice(0, minutes), ...start(0)));
    expect(story).toMatchObject({ problem: null, rootCause: { kind }, next: "" });
  });

  test.each([[[killed]], [failing("kubelet", 9)], [times(9, 600, 5, denied)]])(
    "a healthy start days earlier in the same file changes no answer (%#)",
    (lines) => {
      const { sentence } = storyOf(read(...QUIET, ...lines));
      expect(storyOf(read(...start(-300_000), ...QUIET, ...lines)).sentence).toBe(sentence);
    },
  );
});

test.each([
  ["h2.log", "it is not text", "unknown"],
  ["h2.zip/syslog", "it is encrypted", "unknown"],
  ["var/log/wtmp", "it is not text", "none"],
])("skipping %s because %s gives %s", (file, reason, kind) => {
  const { header, records } = importTexts({ "h1.log": QUIET.join("\n") });
  const origin = { ...header.origin, skipped: [{ file, reason }] };
  expect(storyOf(Timeline.of({ ...header, origin }, records)).rootCause.kind).toBe(kind);
});

test("the last line of a pod is measured against the logs of the nodes", () => {
  const { header, records } = importTexts({
    "h1/journal.log": QUIET.join("\n"),
    "h1/pods/kube-system_kube-proxy-5xz54_7c1d40aa52e94b0f8d3366e1b2a9c5f0/kube-proxy/0.log": `${at(60)} stderr F level=error msg="no luck"`,
  });
  expect(storyOf(Timeline.of(header, records))).toMatchObject({
    rootCause: { kind: "none" },
    lines: [{ course: "over" }],
  });
});

test("a timeout that ends a program is explained by what it could not do just before", () => {
  const { rootCause } = storyOf(
    read(
      line(0, logrus("k3s", "warning", "dial tcp 192.0.2.2:2379: connect: no route to host")),
      line(1, logrus("k3s", "info", "Retrying")),
      line(20, logrus("k3s", "fatal", "join failed: context deadline exceeded")),
    ),
  );
  expect(rootCause).toMatchObject({ kind: "network", basis: "one-of", hosts: [] });
});

describe("the last words of a unit", () => {
  const exit = line(
    60,
    "systemd[1]: snap.a.b.service: Main process exited, code=exited, status=1/FAILURE",
  );
  const lookup = "snapd[3]: error: lookup store: no such host";

  test("are those of its own process", () => {
    const story = storyOf(
      read(line(59, "a.b[4]: error: open /x: permission denied"), line(60, lookup), exit),
    );
    expect(story.rootCause).toMatchObject({ kind: "permission-denied", basis: "seen" });
  });

  test("are quoted without a word of trouble, but supply no cause and show no secret", () => {
    const texts = ["starting", "token=abc123", "reading settings", "this build needs AVX2"];
    const story = storyOf(read(...times(4, 10, 1, (i) => `a.b[4]: ${texts[i]}`), exit));
    expect(story.lines).toMatchObject([
      { line: 2, text: "token=[secret]", from: 1e6 },
      { line: 3 },
      { line: 4, text: texts[3] },
    ]);
    expect(story.rootCause.kind).toBe("unknown");
  });

  test("are not those of the process that cleans up", () => {
    const result = line(62, "systemd[1]: snap.a.b.service: Failed with result 'exit-code'.");
    const story = storyOf(read(line(59, "a.b[4]: bye"), exit, line(61, "a.b[5]: swept"), result));
    expect(story.lines).toMatchObject([{ text: "bye" }]);
  });

  test("are not those of a daemon that has run for long", () => {
    const story = storyOf(read(line(0, "snapd[3]: started"), line(60, lookup), exit));
    expect(story.rootCause.kind).toBe("unknown");
  });
});

test("the log of a program whose failures Orrery does not know is never called well", () => {
  const story = storyOf(read(...times(200, 0, 60, () => logrus("shop", "info", "sold"))));
  expect(story.rootCause.kind).toBe("unknown");
  expect(story.lines).toMatchObject([{ line: 200, text: "sold" }]);
});

test("an import of an earlier release, which kept no complaints, is never called well", () => {
  const { header, records } = importTexts({ "h1.log": QUIET.join("\n") });
  const old = records.map((record) => {
    const { programs: _, ...data } = fieldsOf(record.data);
    return { ...record, data };
  });
  expect(storyOf(Timeline.of(header, records)).rootCause.kind).toBe("none");
  expect(storyOf(Timeline.of(header, old)).rootCause.kind).toBe("unknown");
});

test("a failed unit is no longer down once its program writes again", () => {
  const failure = line(0, "systemd[1]: kubelet.service: Failed with result 'exit-code'.");
  const again = [line(300, "systemd[1]: Started The Node Agent."), line(300, "kubelet[9]: ready")];
  expect(storyOf(read(...QUIET, failure)).problem?.to).toBeNull();
  expect(storyOf(read(...QUIET, failure, ...again)).problem?.to).toBe(300e6);
});

test("a panic inside bbolt points to damaged data, and a panic elsewhere to nothing", () => {
  const causeOf = (frame: string) => {
    const text = `panic: runtime error: index out of range\n\ngoroutine 24 [running]:\n${frame}`;
    const { header, records } = importTexts({ "containerd.log": text });
    return storyOf(Timeline.of(header, records)).rootCause;
  };
  expect(causeOf("go.etcd.io/bbolt.(*Cursor).search(0x0)")).toMatchObject({
    kind: "data-corrupt",
    basis: "inferred",
  });
  expect(causeOf("main.run(0x0)").kind).toBe("unknown");
});

test("the lines that k0s passes on keep their own level", () => {
  const inner = JSON.stringify(JSON.stringify({ level: "fatal", msg: "no luck" }));
  const text = `k0s[7]: time="${at(0)}" level=info msg=${inner} component=etcd stream=stderr`;
  expect(storyOf(read(...QUIET, line(0, text))).sentence).toContain("no luck");
});

test("a mount that was made later is no lasting problem", () => {
  const failed = line(0, "systemd[1]: Dependency failed for /var/lib/my-app.");
  const device = line(0, "systemd[1]: dev-sdb.device: Job dev-sdb.device/start timed out.");
  expect(storyOf(read(...QUIET, device, failed)).sentence).toContain("var-lib-my\\x2dapp.mount");
  const mounted = line(300, "systemd[1]: Mounted /var/lib/my-app.");
  expect(storyOf(read(...QUIET, device, failed, mounted)).problem).toBeNull();
});

test("another program that writes of a topic of etcd is not taken for it", () => {
  const lines = ["LOG:  starting server", "FATAL:  the WAL segment has been removed"];
  const text = lines.map((one) => `2025-03-10 10:00:00.000 UTC [7] ${one}`).join("\n");
  const { header, records } = importTexts({ "db-1.log": text });
  expect(storyOf(Timeline.of(header, records)).sentence).toMatch(/^db-1 reported/);
});

test("an outage that lasts to the end of the logs is not told as one that was over", () => {
  const failed = line(7_000, "systemd[1]: db.service: Failed with result 'oom-kill'.");
  const started = line(7_010, "systemd[1]: Started db.service - Database.");
  expect(storyOf(read(...QUIET, failed)).sentence).toMatch(/; no later line shows a recovery$/);
  expect(storyOf(read(...QUIET, failed, started)).sentence).toMatch(/^db.* for 10\.0 s[^;]*$/);
});

test("a journal that was read without the right to see the system gets no all-clear", () => {
  const hint = "Hint: You are currently not seeing messages from other users and the system.";
  const { header, records } = importTexts({ "h1.log": [hint, ...QUIET].join("\n") });
  const { rootCause, notKnown } = storyOf(Timeline.of(header, records));
  expect(rootCause.kind).toBe("unknown");
  expect(notKnown).toEqual([expect.stringMatching(/^what the system wrote.*sudo/)]);
});

test("logs that are read up to a time before their trouble show no incident", () => {
  const lines = [...QUIET, line(7_200, logrus("kubelet", "fatal", "no luck"))];
  const { header, records } = importTexts({ "h1.log": lines.join("\n") });
  const before = records.filter((record) => record.at < 3_600e6);
  expect(storyOf(Timeline.of(header, before)).rootCause.kind).toBe("none");
});

test.each([
  [
    "a hung task",
    [line(0, "kernel: INFO: task jbd2/sda1-8:161 blocked for more than 120 seconds.")],
  ],
  [
    "an error that a rule excuses, but that goes on to the end",
    times(
      9,
      7_000,
      20,
      () => "locksmithd[7]: Unlocking old locks failed: [etcd.service] are inactive",
    ),
  ],
])("%s is never called well", (_, lines) => {
  expect(storyOf(read(...QUIET, ...lines)).rootCause.kind).toBe("unknown");
});

describe("an answer claims only what was seen:", () => {
  const explain = (texts: Record<string, string>) => {
    const { header, records } = importTexts(texts);
    return storyOf(Timeline.of(header, records));
  };
  const fatal = `time="${at(9)}" level=fatal msg="open /a: permission denied"`;
  const word = (i: number): string =>
    String(i).replace(/\d/g, (digit) => "bcdfghjklm".charAt(Number(digit)));

  test.each([
    ["warning", "could not use snapshotter: modprobe: FATAL: Module aufs not found"],
    ["error", "open /a: permission denied, falling back to /b"],
  ])("the tolerated %s %s is no cause", (level, text) => {
    expect(storyOf(read(line(0, logrus("containerd", level, text)))).rootCause.kind).toBe(
      "unknown",
    );
  });

  test("both causes that an error fits", () => {
    const text = logrus("kubelet", "fatal", "x509: certificate has expired or is not yet valid");
    expect(storyOf(read(line(0, text))).rootCause.oneOf).toContain("a wrong clock");
  });

  test("the reason in any field", () => {
    const text = `${logrus("kubelet", "error", "not ready")} state="plugin failed to load"`;
    expect(storyOf(read(line(0, text))).sentence).toContain("not ready: plugin failed to load");
  });

  test.each([
    ["crash-dump.log", fatal, []],
    ["cp-2.log", `192.0.2.1: ${fatal}`, ["cp-2"]],
    [`a/pods/ns_web-x_${"0".repeat(32)}/web/0.log`, fatal, ["h1"]],
    [`b/pods/ns_web-x_${"0".repeat(32)}/web/0.log`, fatal, []],
  ])("the host of %s", (file, text, hosts) => {
    const { rootCause } = explain({ [file]: text, "a/journal.log": QUIET[0] ?? "" });
    expect(rootCause).toMatchObject({ kind: "permission-denied", hosts });
  });

  test("no program for the words of a routine line", () => {
    const text = `time="${at(0)}" level=info msg="Setting up the pool"\n${fatal}`;
    expect(explain({ "h1.log": text }).sentence).toMatch(/^h1 reported/);
  });

  test("no repeats for lines that differ", () => {
    const lines = times(1_100, 0, 1, (i) => logrus("kubelet", "warn", `lost ${word(i)}`));
    expect(storyOf(read(...lines)).sentence).toContain("among 100 complaints of several kinds");
  });

  test("an outage before a complaint that was always there", () => {
    const noise = times(120, 0, 60, () => logrus("containerd", "error", "cannot load a cgroup"));
    const kill = line(900, "kernel: Out of memory: Killed process 9 (etcd)");
    expect(storyOf(read(...QUIET, ...noise, kill)).rootCause.kind).toBe("oom-kill");
  });
});

test("a voter that enters the new term a second late does not end the quorum again", () => {
  const raft = (second: number, msg: string): string =>
    JSON.stringify({ level: "info", ts: at(second), logger: "raft", msg });
  const [a, b, c] = ["a", "b", "c"].map((digit) => digit.repeat(16));
  const elected = (id = ""): string => `raft.node: ${id} elected leader ${a} at term 3`;
  const voter = (id = ""): string =>
    [raft(1, `${id} became follower at term 3`), raft(2, elected(id))].join("\n");
  const { records } = importTexts({
    "h1.log": [raft(0, `${a} became leader at term 3`), raft(0, elected(a))].join("\n"),
    "h2.log": voter(b),
    "h3.log": voter(c),
  });
  expect(records.findLast(({ kind }) => kind === "cluster.quorum")?.data).toMatchObject({
    is: "held",
  });
});

test.each([
  [10, false],
  [1_000, true],
])("errors %i s after the first line of a pod are reported: %s", (from, isReported) => {
  const say = (second: number, level: string, msg: string): string =>
    JSON.stringify({ level, ts: at(second), msg });
  const errors = [0, 10, 20].map((i) => say(from + i, "error", "failed to sync"));
  const text = [say(0, "info", "hello"), ...errors, say(7_200, "info", "hello")].join("\n");
  const { header, records } = importTexts({ "kube-system/kube-proxy-x7/logs.txt": text });
  expect(earlierIn(Timeline.of(header, records)).length > 0).toBe(isReported);
});

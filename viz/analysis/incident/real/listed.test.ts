import { stripVTControlCharacters } from "node:util";
import { describe, expect, test } from "vitest";
import { stringify } from "yaml";
import { redacted } from "../../../../adapters/explain/import/index.js";
import { importTexts } from "../../../../adapters/explain/import/testing/import-texts.js";
import { formatMarkdown } from "../../../report/markdown.js";
import { Player } from "../../../tui/player.js";
import { screenLines } from "../../../tui/screen.js";
import { initialUi } from "../../../tui/state.js";
import { drainHistoryOf, Timeline } from "../../timeline/index.js";
import { earlierIn, problemsIn, storyOf } from "../index.js";

const at = (time: string): string => `2025-05-12T${time}:00Z`;

function node(number: number, status = "True"): object {
  const ready = {
    type: "Ready",
    status,
    lastHeartbeatTime: at("05:00"),
    lastTransitionTime: at("03:00"),
  };
  return {
    metadata: { name: `n${number}` },
    status: { addresses: [{ address: `192.0.2.${number}` }], conditions: [ready] },
  };
}

function pod(name: string, container: object, phase = "Running", since = "04:00"): object {
  return {
    metadata: { name, namespace: "shop", generateName: "cart-" },
    spec: { nodeName: "n2", containers: [{ name: "server", env: [{ value: "hunter2" }] }] },
    status: {
      phase,
      conditions: [{ type: "Ready", status: "False", lastTransitionTime: at(since) }],
      containerStatuses: [{ name: "server", restartCount: 4, ...container }],
    },
  };
}

const OOM = {
  state: { waiting: { reason: "CrashLoopBackOff" } },
  lastState: { terminated: { reason: "OOMKilled", exitCode: 137 } },
};
const LINE = `${at("04:30")} stderr F E0512 04:30:00.000000 1 main.go:1] no luck`;
const list = (...items: object[]): string => JSON.stringify({ items }, null, 2);

function read(files: Record<string, string>): Timeline {
  const { header, records } = importTexts(files, {}, Date.parse("2027-01-01") * 1_000);
  return Timeline.of(header, records);
}

test.each<[string, (items: object[]) => string]>([
  ["indented JSON", (items) => list(...items)],
  ["one line of JSON", (items) => JSON.stringify({ items })],
  ["a YAML list", (items) => stringify({ items }, { indentSeq: false })],
  ["YAML documents", (items) => items.map((item) => `---\n${stringify(item)}`).join("")],
])("a dead node stands for its pods in %s", (_, write) => {
  const timeline = read({ state: write([node(1), node(2, "Unknown"), pod("cart-a", OOM)]) });
  expect(problemsIn(timeline)).toMatchObject([
    { text: "node n2 has not been ready for 2 h 0 min, with 1 pod", to: null },
  ]);
});

describe.each<[string, (items: object[]) => string]>([
  ["indented JSON", (items) => list(...items)],
  ["one line of JSON", (items) => JSON.stringify({ items })],
  ["JSON with joined brackets", (items) => list(...items).replace(/\[\s+\{/g, "[ {")],
  ["JSON without indentation", (items) => list(...items).replace(/^ +/gm, "")],
  [
    "JSON with an item on each line",
    (items) => `{"items":[\n${items.map((one) => JSON.stringify(one)).join(",\n")}]}`,
  ],
  ["YAML", (items) => stringify({ items, kind: "List" }, { indentSeq: false })],
])("a list in %s", (_, write) => {
  const text = write([node(1), node(2), node(3, "False")].map((one) => ({ kind: "Node", ...one })));
  const journal = "2025-05-12T05:00:00+0000 n1 systemd[1]: Started tidy.service - Tidy.\n";

  test("is read after warnings of kubectl", () => {
    const story = storyOf(read({ state: `Warning: v1 Endpoints is deprecated\n${text}` }));
    expect(story.sentence).toMatch(/^node n3 /);
    expect(story.notKnown.join()).not.toContain("not read");
  });

  test("gives no all-clear, wherever it is cut", () => {
    for (let end = text.indexOf("n1"); end < text.indexOf("n3"); end += 11) {
      const story = storyOf(read({ "n1.log": journal, state: text.slice(0, end) }));
      expect(story.rootCause.kind).not.toBe("none");
      expect(story.notKnown.join()).toContain("what is in state");
    }
  });
});

test.each([
  ["the end", (text: string) => JSON.stringify(JSON.parse(text)).slice(0, -40)],
  ["a bracket before", (text: string) => text.replace("}", "")],
  ["a quote before", (text: string) => text.replace('"n1"', '"n1')],
])("a whole item counts although its list lacks %s", (_, damage) => {
  const state = damage(
    list(...[node(1), node(2, "False"), node(3)].map((one) => ({ kind: "Node", ...one }))),
  );
  expect(storyOf(read({ state })).sentence).toMatch(/^node n2 /);
});

test("the prompts of a shell between lists damage none", () => {
  const lists = [node(1), node(2, "False")].map((one) => list({ kind: "Node", ...one }));
  const story = storyOf(read({ state: lists.map((text) => `${text}\n[root@cp ~]# \n`).join("") }));
  expect(story.sentence).toMatch(/^node n2 /);
  expect(story.notKnown.join()).not.toContain("not read");
});

test("the quote of a mere complaint keeps the reason instead of an ID", () => {
  const words = `failed to start ${"a long name ".repeat(4)}with RunContainerError: ${"more ".repeat(19)}${"ab12".repeat(8)}`;
  const lines = Array.from(
    { length: 40 },
    (_, i) =>
      `${at(`04:${10 + i}`)} n1 kubelet[8]: E0512 04:${10 + i}:00.000000 8 a.go:1] ${words}`,
  );
  const { sentence, rootCause } = storyOf(read({ "n1.log": lines.join("\n") }));
  expect(sentence).toMatch(/^kubelet .*RunContainerError.* ab12ab12…"/);
  expect(rootCause.kind).toBe("unknown");
});

test("a list is read to its end, however long", () => {
  const nodes = Array.from({ length: 300 }, (_, i) => node(i, i === 299 ? "False" : "True"));
  expect(storyOf(read({ "nodes.json": list(...nodes) })).sentence).toMatch(/^node n299 /);
});

test("copies that fail alike are one problem, and their environment is not kept", () => {
  const files = { "all.json": list(node(2), pod("cart-a", OOM), pod("cart-b", OOM)) };
  const { sentence, rootCause } = storyOf(read(files));
  expect(sentence).toMatch(/^pods shop\/cart-a and shop\/cart-b .* ran out of memory/);
  expect(rootCause).toMatchObject({ kind: "oom-kill", hosts: ["n2"] });
  expect(JSON.stringify(importTexts(files))).not.toContain("hunter2");
  expect(JSON.stringify(redacted(importTexts(files)))).not.toMatch(/cart|shop|n2/);
});

test("finished and starting pods, empty lists and other kinds of nodes are no problem", () => {
  const timeline = read({
    "a.json": list(node(2), pod("job", {}, "Succeeded"), pod("new", {}, "Pending", "04:59")),
    "b.json": JSON.stringify({ kind: "PodList", items: null }, null, 2),
    "c.json": list({ ...node(3, "False"), kind: "Node", apiVersion: "longhorn.io/v1beta2" }),
  });
  expect(storyOf(timeline)).toMatchObject({
    problem: null,
    rootCause: { kind: "unknown" },
    notKnown: [expect.stringContaining("1 pod")],
  });
});

test("pods and addresses get their node, and other names are no hosts", () => {
  const { header, latest } = read({
    "192.0.2.1/service-logs/apid.log": LINE,
    "all.json": list(node(1), node(2), pod("cart-a", {})),
    "shop/cart-a/logs.txt": LINE,
    "shop/gone/logs.txt": LINE,
  });
  expect(latest.hosts.map(({ name }) => name)).toEqual(["n1", "n2"]);
  expect(header.origin.files).toMatchObject(["n1", "", "n2", ""].map((host) => ({ host })));
});

test("the list or the kubelet ends what a line began, but an older list does not", () => {
  const line = (time: string, text = "Node became not ready") =>
    `${at(time)} n1 kubelet[1]: ${text}\n`;
  const state = (journal: string, nodes = list(node(1))) =>
    drainHistoryOf(read({ journal, nodes })).nodes.of("n1")?.text ?? "";
  expect(state(line("02:59"))).toBe("");
  expect(state(line("05:02"))).toBe("NotReady");
  expect(
    state(line("05:02") + line("05:03", "Recording NodeReady event message for node n1"), ""),
  ).toBe("");
});

test("replay shows a silent node as neither up nor down", () => {
  const timeline = read({
    "nodes.json": list(node(1), node(2, "Unknown"), node(3, "Unknown")),
    "n2.log": LINE,
  });
  const player = new Player(timeline, initialUi());
  player.dispatch({ kind: "go", to: "100%" });
  const screen = screenLines(player, { columns: 80, rows: 24 }, false).join("\n");
  expect(screen).toContain("hosts 1/3, 2 unknown");
  expect(stripVTControlCharacters(screen)).toMatch(/n2 +\? +NotReady/);
});

test("a first line without a year gets that of the full times after it", () => {
  const { header } = read({
    "kubelet.log": `I0512 04:00:00.000000 1 a.go:1] a\n${LINE}`,
    "n1.log": LINE,
  });
  expect(header.origin.started).toBe("2025-05-12T04:00:00.000Z");
});

describe("an answer begins with the present:", () => {
  const readyPod = (namespace: string): object => ({
    metadata: { name: "web", namespace },
    spec: { nodeName: "n1", containers: [{ name: "server" }] },
    status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] },
  });
  const READY = list(node(1), node(2), readyPod("shop"));
  const ERROR = 'kubelet[7]: level=error msg="no luck"';
  const line = (time: string, text: string): string => `${at(time)} n1 ${text}`;
  /** A line a minute, for the ten minutes that begin with these digits. */
  const burst = (tens: string, text: string): string[] =>
    Array.from({ length: 10 }, (_, i) => line(`${tens}${i}`, text));
  const calm = (time: string): string => line(time, 'kubelet[7]: level=info msg="synced"');
  const bundle = (state: string, ...lines: string[]): Timeline =>
    read({ state, journal: [calm("01:00"), ...lines, calm("05:00")].sort().join("\n") });

  test.each([
    ["none", /^All 2 nodes and the 1 listed pod are ready/, READY],
    ["unknown", /^The node is ready, but the errors/, list(node(1))],
    ["unknown", /^The listed node .* but the errors/, list(node(2), readyPod("shop"))],
    ["unknown", /^The errors in these logs have stopped/, ""],
  ])("errors that have stopped give %s, and follow %s", (kind, sentence, state) => {
    const timeline = bundle(state, ...burst("02:0", ERROR));
    expect(storyOf(timeline)).toMatchObject({ problem: null, rootCause: { kind } });
    expect(storyOf(timeline).sentence).toMatch(sentence);
    expect(formatMarkdown(timeline)).toMatch(/Earlier:\s+- kubelet on n1 .*no luck/);
  });

  test("a fault that has passed keeps the first line and its cause", () => {
    const kill = line("02:00", "kernel: Out of memory: Killed process 9 (etcd)");
    const { sentence, rootCause } = storyOf(bundle(READY, kill, ...burst("03:0", ERROR)));
    expect(sentence).toMatch(/^All 2 nodes .* ready\. Earlier, .*etcd/);
    expect(rootCause.kind).toBe("oom-kill");
  });

  test.each([
    [
      "a lasting error of the kernel",
      READY,
      burst("04:5", "kernel: EXT4-fs error (device sdb1): reading directory"),
    ],
    ["a lasting error of the kubelet", READY, burst("04:5", ERROR)],
    ["a list that is older than the logs", READY, [calm("07:00")]],
    ["a node without a status", list(node(1), node(2, ""), readyPod("shop")), []],
  ])("%s is not called ready", (_, state, lines) => {
    const timeline = bundle(state, ...lines);
    expect(storyOf(timeline).sentence).not.toContain("ready");
    expect(earlierIn(timeline)).toEqual([]);
  });

  test("a pod that is not ready comes before newer errors", () => {
    const timeline = bundle(list(node(1), node(2), pod("cart-a", OOM)), ...burst("04:5", ERROR));
    expect(storyOf(timeline).sentence).toMatch(/^pod shop/);
  });

  test("the system's pods do not stand for all", () => {
    const { notKnown } = storyOf(bundle(list(node(1), readyPod("kube-system"))));
    expect(notKnown[0]).toContain("outside kube-system");
  });
});

test("the internal types in the dump of an old kubectl are read as those of the API", () => {
  const modern = list({ ...node(2), spec: {} }, pod("cart-a", OOM));
  const capitals = modern
    .replace("lastState", "lastTerminationState")
    .replace(/"\w(?=\w*":)/g, (start) => start.toUpperCase());
  const [first, second] = (JSON.parse(capitals) as { Items: object[] }).Items;
  const items = [
    { name: "n2", ...first },
    { name: "cart-a", namespace: "shop", ...second },
  ];
  const old = list(...items).replace('"items"', '"Items"');
  expect(storyOf(read({ "all.json": old })).sentence).toMatch(/^pod shop\/cart-a .* out of memory/);
});

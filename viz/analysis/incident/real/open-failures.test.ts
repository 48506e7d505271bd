import { expect, test } from "vitest";
import { importTexts } from "../../../../adapters/explain/import/testing/import-texts.js";
import { Timeline } from "../../timeline/index.js";
import { linesBesideSteps, storyOf } from "../index.js";
import type { Story } from "../problems/problem.js";
import { openFailures } from "./open-failures.js";

/** Explains lines such as `09:00 message`, which are systemd's unless they have a tag. */
function explained(...lines: readonly string[]): Story {
  const journal = lines.map((line) => {
    const tag = /^\S+ (?:kernel|\w+\[\d+\]): /.test(line) ? "" : "systemd[1]: ";
    return `Mar 10 ${line.slice(0, 5)}:00 h1 ${tag}${line.slice(6)}`;
  });
  const { header, records } = importTexts({ "journal.log": journal.join("\n") });
  return storyOf(Timeline.of(header, records));
}

const TIMEOUT = "06:00 Timed out starting shop.service - Shop.";
const UNMET = "Dependency failed for shop.service - Shop.";
const KILLED = [
  "06:00 Stopping shop.service - Shop...",
  "06:01 shop.service: Main process exited, code=killed, status=9/KILL",
];
const REBOOT = [
  "06:01 Reached target reboot.target - System Reboot.",
  "06:03 kernel: Linux version 6.6.0",
];
const LATER = "09:00 Started cron.service - Cron.";

test.each([
  ["a start that timed out", [TIMEOUT, LATER], 1],
  ["an old failed dependency", [`06:00 ${UNMET}`, LATER], 1],
  ["a stop that needed a kill", KILLED, 2],
  ["a timeout just before the last boot", [TIMEOUT, ...REBOOT], 1],
])("%s is no all-clear, and is quoted", (_, lines, line) => {
  const story = explained(...lines);
  expect(story.rootCause.kind).toBe("unknown");
  expect(story.sentence).toContain("shop.service");
  expect(story.lines?.[0]?.line).toBe(line);
});

test.each([
  ["a unit that ran afterwards", [TIMEOUT, "06:05 Started shop.service - Shop.", LATER]],
  ["a failure of an earlier boot", [TIMEOUT, ...REBOOT, LATER]],
  ["an optional socket", ["06:00 Dependency failed for sssd-nss.socket - NSS.", LATER]],
  ["an old kill at a stop", [...KILLED, LATER]],
])("%s stays quiet", (_, lines) => {
  expect(explained(...lines).rootCause.kind).toBe("none");
});

test("a job that fails again hours later is judged by its last failure", () => {
  const { rootCause } = explained(`06:00 ${UNMET}`, `09:00 ${UNMET}`);
  expect(rootCause).toMatchObject({ kind: "dependency-failed", evidence: [{ line: 2 }] });
});

test.each([
  "Reached target emergency.target - Emergency Mode.",
  "Reached target Emergency Mode.",
  "Started Emergency Shell.",
])("%s is a boot that did not finish", (line) => {
  const { sentence, lines } = explained(`06:00 ${line}`);
  expect(sentence).toBe("the boot of h1 ended in emergency mode");
  expect(lines).toMatchObject([{ text: line }]);
});

test("the cause of an emergency comes before it", () => {
  const { rootCause } = explained(
    "06:00 Timed out waiting for device dev-vdb.device - /dev/vdb.",
    "06:00 Dependency failed for local-fs.target - Local File Systems.",
    "06:00 Reached target emergency.target - Emergency Mode.",
  );
  expect(rootCause.kind).toBe("dependency-failed");
});

test("a paste without a cause has each different error quoted or counted", () => {
  const errors = [..."abcdefghijklmn"].map(
    (name) => `06:00 kubelet[7]: E0310 06:00:00.000000 7 x.go:1] step ${name} failed`,
  );
  expect(explained(...errors.slice(0, 5), ...errors.slice(0, 5)).lines).toHaveLength(5);
  const { lines, notKnown } = explained(...errors);
  expect(lines).toHaveLength(12);
  expect(notKnown.join()).toContain("2 more complaints");
});

test.each([
  ["a console", "06:00 [  OK  ] Started Journal Service.", "[  OK  ] "],
  ["a console on a web page", "06:00 [ OK ] Started Journal Service.", "[ OK ] "],
  ["a pasted journal", "06:00 kernel: Linux version 6.6.0", ""],
])("%s is no all-clear until its boot has finished", (_, line, status) => {
  expect(explained(line).sentence).toContain("end before the boot of h1 has finished");
  const end = `06:01 ${status}Reached target Multi-User System.`;
  expect(explained(line, end).rootCause.kind).toBe("none");
});

test("the head of systemctl status shows a failure, which counts once", () => {
  const head = `06:00 ● shop.service - Shop
    Loaded: loaded
    Active: failed (Result: exit-code)`;
  const exit = "06:00 shop.service: Main process exited, code=exited, status=1/FAILURE";
  const lineOfFailure = ({ steps }: Story) => steps.flatMap(({ source }) => source?.line ?? []);
  expect(explained(head).sentence).toBe("shop.service failed on h1");
  expect(lineOfFailure(explained(head))).toEqual([1]);
  expect(lineOfFailure(explained(head, exit))).toEqual([4]);
});

/** Explains the output of `systemctl status` for a unit that failed at 06:00:30, and these lines below it. */
function explainedStatus(...lines: readonly string[]): Story {
  const text = `× shop.service - Shop
     Loaded: loaded
     Active: failed (Result: exit-code) since Mon 2025-03-10 06:00:30 CET; 5min ago

${lines.map((line) => `Mar 10 06:00:${line.slice(0, 2)} h1 systemd[1]: ${line.slice(3)}`).join("\n")}`;
  const { header, records } = importTexts({ "status.txt": text });
  return storyOf(Timeline.of(header, records));
}

test("only a start after the failure in the head of systemctl status ends it", () => {
  const [failed, started] = [
    "shop.service: Failed with result 'exit-code'.",
    "Started shop.service - Shop.",
  ];
  for (const lines of [
    [`07 ${failed}`, `09 ${started}`],
    ["07 Starting shop.service - Shop...", `09 ${started}`],
    [`07 ${failed}`, `09 ${started}`, `30 ${failed}`],
  ]) {
    const { problem, sentence } = explainedStatus(...lines);
    expect(problem?.to).toBeNull();
    expect(sentence).toMatch(/^shop.service failed (?:on h1$|2 times on h1 and is still down)/);
  }
  expect(explainedStatus(`30 ${failed}`, `40 ${started}`).sentence).toContain("for 10.0 s");
});

test.each([
  ["vm ~ > systemctl reset-failed", false],
  ["vm /var/log > systemctl reset-failed", false],
  ["vm:~ # ./retry --failed", false],
  ["bash-5.1# journalctl -p error", false],
  ["❯ sudo systemctl --failed", false],
  ["disk /var > 90%, write failed", true],
  ["step 3 > docker failed", true],
])("%s is a complaint: %s", (line, isComplaint) => {
  const { records } = importTexts({
    "paste.txt": `Mar 10 06:00:00 h1 systemd[1]: Started cron.service - Cron.\n${line}`,
  });
  expect([...records].some(({ kind }) => kind === "log.complaint")).toBe(isComplaint);
});

test.each([
  ["its removal", "the member has been permanently removed from the cluster", 0],
  ["another error", "panic: no way", 1],
])("only a failure stays open when etcd ends with %s", (_, message, count) => {
  const { header, records } = importTexts({
    "journal.log": `Mar 10 06:00:00 h1 etcd[7]: ${message}`,
  });
  expect(openFailures(Timeline.of(header, records))).toHaveLength(count);
});

test.each([
  "kernel: Out of memory: Killed process 2211 (java) total-vm:8123456kB",
  "shop.service: Failed with result 'oom-kill'.",
])("the story of the one line %s has one step, with its source", (line) => {
  const story = explained(`06:00 ${line}`);
  expect(story.steps).toMatchObject([{ role: "loss", source: { line: 1 } }]);
  expect(linesBesideSteps(story)).toEqual([]);
});

test.each([
  ["checked the settings, 0 errors", "none"],
  ["synced without errors", "none"],
  ["3 sent, 0 failed", "none"],
  ["done: failed=0 errors=0", "none"],
  ["checked the settings, 10 errors", "unknown"],
  ["worker 0 failed", "unknown"],
  ["done: failed=0 errors=2", "unknown"],
  ["no errors were stored, because the upload failed", "unknown"],
])("the tally in %j gives the answer %s", (line, kind) => {
  const story = explained("06:00 Started shop.service - Shop.", `06:01 shop[7]: ${line}`);
  expect(story.rootCause.kind).toBe(kind);
});

const BEGUN = "05:00 Started shop.service - Shop.";
const SIGNALLED = [
  "06:00 shop[7]: SIGTERM received, shutting down",
  "06:00 shop.service: Deactivated successfully.",
];

test("a service that ends after a signal is no all-clear, unless systemd stopped it or it runs again", () => {
  expect(explained(BEGUN, ...SIGNALLED, LATER).sentence).toContain("shop.service on h1 ended");
  const stopped = explained(BEGUN, "06:00 Stopping shop.service - Shop...", ...SIGNALLED, LATER);
  expect(stopped.rootCause.kind).toBe("none");
  const halted = explained(
    BEGUN,
    "06:00 Stopped target multi-user.target - Multi-User System.",
    ...SIGNALLED,
    LATER,
  );
  expect(halted.sentence).not.toContain("shop.service");
  const again = explained(BEGUN, ...SIGNALLED, "06:01 Started shop.service - Shop.", LATER);
  expect(again.rootCause.kind).toBe("none");
});

test.each([
  "md/raid1:md0: Disk failure on sdb1, disabling device.",
  "nfs: server filer-1 not responding, still trying",
])("one new error of the kernel is no all-clear, unless it came with the boot: %s", (line) => {
  const story = explained(BEGUN, `07:00 kernel: ${line}`, LATER);
  expect(story.rootCause.kind).toBe("unknown");
  expect(story.lines?.[0]?.text).toBe(line);
  expect(explained(BEGUN, ...REBOOT, `06:03 kernel: ${line}`, LATER).rootCause.kind).toBe("none");
});

test("a new error of another program is named, and quoted before the usual noise", () => {
  const noise = ["05:01", "05:06", "05:11"].flatMap((time) =>
    ["sshd", "smtpd", "named"].map((tag) => `${time} ${tag}[1]: ${tag} refused a stranger`),
  );
  const story = explained(BEGUN, ...noise, "07:00 backup[9]: cannot reach the archive", LATER);
  expect(story.sentence).toContain("but have errors of backup");
  expect(story.lines?.[0]?.text).toBe("cannot reach the archive");
});

test.each([
  ["a failure", []],
  [
    "a start limit",
    [
      "06:01 UNIT: Start request repeated too quickly.",
      "06:01 UNIT: Failed with result 'exit-code'.",
    ],
  ],
])("the commands that follow %s quote the unit", (_, more) => {
  const unit = String.raw`backup@my\x2ddata.service`;
  const lines = [
    "06:00 Starting UNIT...",
    "06:00 UNIT: Main process exited, code=exited, status=1/FAILURE",
    "06:00 UNIT: Failed with result 'exit-code'.",
    ...more,
  ];
  const story = JSON.stringify(explained(...lines.map((line) => line.replace("UNIT", unit))));
  const commands = story.match(/`[^`]*backup[^`]*`/g);
  expect(commands).not.toBeNull();
  for (const command of commands ?? []) expect(command).not.toMatch(/ backup@/);
});

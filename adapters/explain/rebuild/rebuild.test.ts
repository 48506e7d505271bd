import { expect, test } from "vitest";
import { problemsIn, storyOf } from "../../../viz/analysis/incident/index.js";
import { Timeline } from "../../../viz/analysis/timeline/index.js";
import { importTexts } from "../import/testing/import-texts.js";
import { rebuild } from "./index.js";

const IDS = { "cp-1": "a1a1a1a1a1a1a1a1", "cp-2": "b2b2b2b2b2b2b2b2", "cp-3": "c3c3c3c3c3c3c3c3" };
type Host = keyof typeof IDS;

const BIRTH = "03:00:00";

const etcd = (time: string, msg: string, fields = {}, level = "info") =>
  `${time} etcd[70]: ${JSON.stringify({ level, ts: `2025-03-10T${time}.000Z`, msg, ...fields })}`;

const starts = (time: string, host: Host) => [
  `${time} systemd[1]: Starting etcd.service - etcd key-value store...`,
  etcd(time, "starting an etcd server", {
    "etcd-version": "3.5.16",
    name: host,
    "pre-vote": true,
    "heartbeat-interval": "100ms",
    "election-timeout": "1s",
  }),
  etcd(time, time === BIRTH ? "starting local member" : "restarting local member", {
    "cluster-id": "f0",
    "local-member-id": IDS[host],
  }),
];

const follows = (time: string, host: Host, term: number) => [
  ...(host === "cp-1" ? [etcd(time, `${IDS[host]} became leader at term ${term}`)] : []),
  etcd(time, `raft.node: ${IDS[host]} elected leader ${IDS["cp-1"]} at term ${term}`),
];

const joins = (start: string, time: string, host: Host, term: number) => [
  ...starts(start, host),
  ...follows(time, host, term),
  etcd(time, "ready to serve client requests"),
  `${time} systemd[1]: Started etcd.service - etcd key-value store.`,
];

const fails = (time: string) => [
  etcd(
    time,
    "failed to commit tx",
    { error: "write /var/lib/etcd/member/snap/db: no space left on device" },
    "fatal",
  ),
  `${time} systemd[1]: etcd.service: Main process exited, code=exited, status=1/FAILURE`,
  `${time} systemd[1]: etcd.service: Failed with result 'exit-code'.`,
  `${time} systemd[1]: etcd.service: Scheduled restart job, restart counter is at 1.`,
];

/** The disk of cp-2 fills up, systemd gives up on its member, and half an hour later cp-3 reboots for an update. */
const JOURNALS: Readonly<Record<Host, readonly string[]>> = {
  "cp-1": [
    ...joins(BIRTH, "03:00:02", "cp-1", 2),
    etcd("03:40:04", `${IDS["cp-1"]} stepped down to follower since quorum is not active`),
    etcd("03:40:04", `${IDS["cp-1"]} became follower at term 2`),
    etcd("03:40:04", `raft.node: ${IDS["cp-1"]} lost leader ${IDS["cp-1"]} at term 2`),
    ...follows("03:40:22", "cp-1", 3),
  ],
  "cp-2": [
    ...joins(BIRTH, "03:00:02", "cp-2", 2),
    ...fails("03:11:58"),
    ...["00", "02", "04", "06"].flatMap((second) => [
      ...starts(`03:12:${second}`, "cp-2"),
      ...fails(`03:12:${second}`),
    ]),
    "03:12:07 systemd[1]: etcd.service: Start request repeated too quickly.",
    "03:12:07 systemd[1]: Failed to start etcd.service - etcd key-value store.",
    "03:50:00 sshd[90]: Accepted publickey for core",
  ],
  "cp-3": [
    ...joins(BIRTH, "03:00:02", "cp-3", 2),
    '03:40:01 locksmithd[60]: LastCheckedTime=0 Progress=0 CurrentOperation="UPDATE_STATUS_UPDATED_NEED_REBOOT" NewVersion=4152.2.0 NewSize=1',
    "03:40:02 locksmithd[60]: Reboot sent. Going to sleep.",
    "03:40:02 systemd[1]: Stopping etcd.service - etcd key-value store...",
    etcd("03:40:02", "received signal; shutting down", { signal: "terminated" }),
    "03:40:03 systemd[1]: Stopped etcd.service - etcd key-value store.",
    "03:40:15 kernel: Linux version 6.6.74-flatcar (build) #1 SMP",
    ...joins("03:40:21", "03:40:22", "cp-3", 3),
    "03:50:00 sshd[90]: Accepted publickey for core",
  ],
};

function read(journals: Readonly<Record<string, readonly string[]>>): Timeline {
  const files = Object.entries(journals).map(([host, lines]) => [
    `${host}.log`,
    lines.map((line) => `2025-03-10T${line.slice(0, 8)}+0000 ${host}${line.slice(8)}`).join("\n"),
  ]);
  const { header, records } = importTexts(Object.fromEntries(files));
  return Timeline.of(header, records);
}

test("a full disk and a reboot for an update explain a lost quorum together", () => {
  const { sentence, steps, rootCause, next } = storyOf(read(JOURNALS));
  expect([sentence, ...steps.map(({ text }) => text), next]).toMatchInlineSnapshot(`
    [
      "etcd had no quorum for 20.0 s, because cp-2 had a full disk, and cp-3 rebooted for an update: 1 of 3 members ran, and 2 are needed; the outage ended 9 min 38 s before the end of the logs",
      "cp-2 had a full disk",
      "systemd gave up on etcd.service on cp-2 after 5 failures",
      "cp-3 began to reboot: update to 4152.2.0",
      "etcd had no quorum for 20.0 s",
      "cp-1 stepped down as leader",
      "free space on cp-2, then \`systemctl reset-failed etcd.service; systemctl start etcd.service\`",
    ]
  `);
  expect([rootCause.kind, rootCause.hosts]).toEqual(["disk-full", ["cp-2"]]);
});

test("that outage comes back in the simulator, and five members or a lock prevent it", () => {
  const timeline = read(JOURNALS);
  const { cameBack, outcomes } = rebuild(timeline, problemsIn(timeline), Number.POSITIVE_INFINITY);
  expect(cameBack).toBe(true);
  expect(outcomes.map(({ about, verdict }) => `${about}: ${verdict}`)).toMatchInlineSnapshot(`
    [
      "with five members: prevents it",
      "with a lock that lets a member stop or reboot only while all others are healthy: prevents it",
      "without the end of etcd on cp-2: prevents it",
      "without the reboot of cp-3: prevents it",
    ]
  `);
});

test("no change is tried if the outage does not come back", () => {
  // cp-3 runs again after 19 s, but in these logs something keeps the members from electing a leader for as long again.
  const late = (lines: readonly string[]) =>
    lines.map((line) => line.replaceAll("03:40:22", "03:40:45"));
  const timeline = read({
    ...JOURNALS,
    "cp-1": late(JOURNALS["cp-1"]),
    "cp-3": late(JOURNALS["cp-3"]),
  });
  const { cameBack, refusal, outcomes } = rebuild(
    timeline,
    problemsIn(timeline),
    Number.POSITIVE_INFINITY,
  );
  expect([cameBack, refusal, outcomes]).toEqual([false, "", []]);
});

test("logs without an outage are not rebuilt", () => {
  const timeline = read({ "cp-1": joins(BIRTH, "03:00:02", "cp-1", 2) });
  expect(rebuild(timeline, problemsIn(timeline), 0).refusal).toContain(
    "no time in which etcd had no quorum",
  );
});

import { expect, test } from "vitest";
import { importTexts } from "../../../../adapters/explain/import/testing/import-texts.js";
import { Timeline } from "../../timeline/index.js";
import { storyOf } from "../index.js";
import type { Story } from "../problems/problem.js";

/** Explains lines such as `00 tag: message`, where 00 is the second; a line that begins with a host's name is that host's. */
function explained(text: string): Story {
  const journal = text
    .replace(/^ +/gm, "")
    .replace(/^(?:(h\d) )?(\d\d) /gm, (_, host = "h1", s) => `Mar 10 10:00:${s} ${host} `);
  const { header, records } = importTexts({ "journal.log": journal });
  return storyOf(Timeline.of(header, records));
}

const EXIT = (unit: string) =>
  `systemd[1]: ${unit}.service: Main process exited, code=exited, status=1/FAILURE`;
const ADDED = (id: string, host: string) =>
  `etcd[7]: added member ${id.repeat(16)} [http://${host}:2380] to cluster c1`;
const NO_ADDRESS = "etcd[7]: listen tcp 192.0.2.1:2380: bind: cannot assign requested address";
const X509 = "x509: certificate has expired or is not yet valid: current time 2025-03-10T10:00:00Z";
const REJECTED = (error: string) =>
  `00 etcd[7]: rejected connection from "192.0.2.2:4000" (error "${error}", ServerName "")`;

test.each([
  [
    "the kubelet's certificate, not the missing file that it then names",
    "tls-expired",
    `00 kubelet[7]: E0310 10:00:00.800000 7 bootstrap.go:1] part of the existing bootstrap client certificate is expired: 2025-03-01
    00 kubelet[7]: F0310 10:00:00.800001 7 server.go:1] failed to run Kubelet: unable to load bootstrap kubeconfig: no such file
    00 ${EXIT("kubelet")}`,
  ],
  [
    "the slow sync before k3s lost its lease",
    "slow-disk",
    `00 k3s[7]: {"level":"warn","msg":"slow fdatasync","took":"8s"}
    05 k3s[7]: F0310 10:00:05.000000 7 server.go:1] leaderelection lost
    06 ${EXIT("k3s")}`,
  ],
  ["a quota in a client's words", "quota-exceeded", "00 shop[7]: mvcc: database space exceeded"],
  ["an expired certificate", "tls-expired", `00 kubelet[7]: ${X509} is after 2025-03-09T00:00:00Z`],
  ["a certificate from the future", "clock-skew", REJECTED(`${X509} is before 2025-03-11`)],
  [
    "a lost address",
    "address-changed",
    `00 etcd[7]: the server is already initialized as member before\n00 ${NO_ADDRESS}`,
  ],
  ["a wrong address", "bad-configuration", `00 etcd[7]: etcd Version: 3.3.1\n00 ${NO_ADDRESS}`],
  ["an address that is either", "unknown", `00 ${NO_ADDRESS}`],
  ["lines without times", "dependency-failed", "h9 systemd[1]: Dependency failed for etcd2."],
  [
    "a holder of the lock that may just reboot",
    "unknown",
    `00 kured[7]: level=warning msg="Lock already held: h2"`,
  ],
  ["an effect alone", "unknown", "00 etcd[7]: publish error: etcdserver: request timed out"],
  [
    "a reboot without a shutdown or a boot",
    "unknown",
    "00 systemd[1]: Started shop.service.\n-- Reboot --\n50 systemd[1]: Started shop.service.",
  ],
  [
    "a member that is removed while it is connected",
    "unknown",
    `00 etcd[7]: failed to read ${"b".repeat(16)} on stream Message (unexpected EOF)
    00 etcd[7]: the member has been permanently removed from the cluster`,
  ],
  ["a line copied from a web page", "disk-full", "00 shop[7]: no\u00a0space\u00a0left on device"],
  ["a probe of etcd's port", "none", REJECTED("EOF")],
  [
    "the head of systemctl status",
    "none",
    "● etcd.service - etcd\n\tLoaded: loaded\n\tActive: active\n00 etcd[7]: failed to notify systemd for readiness: No socket",
  ],
  ["members that a start lists", "none", `00 ${ADDED("a", "h2")}\n00 ${ADDED("b", "h3")}`],
])("%s gives %s", (_, kind, text) => {
  expect(explained(text).rootCause.kind).toBe(kind);
});

test("events are read below the command that listed them", () => {
  const { rootCause } = explained(`$ kubectl get events -o yaml
    kind: Event # the only one
    involvedObject: { kind: Node, name: w1 }
    message: "Node w1 status is now: NodeHasDiskPressure"`);
  expect([rootCause.kind, rootCause.hosts]).toEqual(["disk-pressure", ["w1"]]);
});

test("an error that no table knows is named by its line", () => {
  const { lines } = explained(`00 systemd[1]: Starting shop.service...
    01 systemd[1]: Started shop.service.
    02 shop[7]: cannot reach the bank`);
  expect(lines).toMatchObject([{ line: 3, text: "cannot reach the bank" }]);
});

test("a reboot is the cause although a peer is back in the second of the start", () => {
  const [a, b] = ["a".repeat(16), "b".repeat(16)];
  const { rootCause } = explained(`h1 00 etcd[7]: ${a} became leader at term 2
    h2 00 etcd[7]: raft.node: ${b} elected leader ${a} at term 2
    h1 15 etcd[7]: failed to read ${b} on stream Message (read tcp 192.0.2.1:4->192.0.2.2:2380: i/o timeout)
    h1 20 etcd[7]: peer ${b} became active
    -- Reboot --
    h2 19 systemd-journald[2]: Journal started
    h2 20 etcd[8]: restarting member ${b} in cluster c1 at commit index 9`);
  expect([rootCause.kind, rootCause.hosts]).toEqual(["unclean-reboot", ["h2"]]);
});

test("a library's repeated warning does not come before a failed unit", () => {
  const noise = Array.from(
    { length: 30 },
    (_, i) => `${30 + i} top[9]: lib(1): [WARNING] stat failed`,
  );
  const lines = ["00 systemd[1]: Started shop.service.", `01 ${EXIT("shop")}`, ...noise];
  expect(explained(lines.join("\n")).sentence).toMatch(/^shop.service /);
});

test("an etcd that fails to start after an orderly stop did not end without a shutdown", () => {
  const { sentence } = explained(`00 etcd[7]: ${"a".repeat(16)} became leader at term 2
    10 systemd[1]: Stopping etcd.service...
    10 systemd[1]: Stopped etcd.service.
    15 systemd[1]: Starting etcd.service...
    15 ${EXIT("etcd")}
    59 systemd[1]: Started shop.service.`);
  expect(sentence).toContain("h1 could not start etcd");
});

test("a member without a log has not surely ended if one that runs is refused too", () => {
  const [a, b, c] = ["a", "b", "c"].map((id) => id.repeat(16));
  const rounds = [20, 25, 30, 35].map(
    (second, i) => `h1 ${second} etcd[7]: ${a} became candidate at term ${3 + i}
    h2 ${second} etcd[7]: ${b} became candidate at term ${3 + i}
    h1 ${second} etcd[7]: health check for peer ${b} could not connect: dial tcp 192.0.2.2:2380: connect: connection refused
    h1 ${second} etcd[7]: health check for peer ${c} could not connect: dial tcp 192.0.2.3:2380: connect: connection refused`,
  );
  const { sentence, rootCause } = explained(`00 ${ADDED("a", "h1")}
    00 ${ADDED("b", "h2")}
    00 ${ADDED("c", "h3")}
    h1 01 etcd[7]: ${a} became leader at term 2
    h2 01 etcd[7]: raft.node: ${b} elected leader ${a} at term 2
    h1 17 etcd[7]: failed to read ${c} on stream Message (unexpected EOF)
    h1 18 etcd[7]: ${a} became follower at term 2
    ${rounds.join("\n")}`);
  expect(sentence).toContain("h2 ran but refused connections, and h3 did the same or had ended");
  expect(rootCause.kind).toBe("network");
});

const EVENTS = `LAST SEEN   TYPE   REASON   OBJECT   MESSAGE
50m   Normal   Started   pod/front-77d5b-m9wzt   Started container front
1s   Normal   Started   pod/front-77d5b-bq7rn   Started container front`;
const backOff = (seen: string, pod: string) =>
  `\n${seen}   Warning   BackOff   pod/${pod}   Back-off restarting failed container`;

test("events keep their object and their count, and the pods of a workload are one problem", () => {
  const rows = [
    backOff("9s (x90 over 40m)", "pay-6b8d4-q7r2n"),
    backOff("5s (x10 over 20m)", "pay-6b8d4-zz2kp"),
    backOff("3s (x30 over 30m)", "cart-5f7c9-x2k4q"),
  ];
  const told = (some: string[]) => explained(EVENTS + some.join("")).problem?.text;
  expect(told(rows.slice(0, 2))).toMatch(
    /^Kubernetes reported "pod pay-6b8d4-q7r2n: Back-off.*\(90 times, and 10 similar/,
  );
  expect(told(rows)).toMatch(/pod cart-5f7c9-x2k4q: Back-off.*\(30 times in /);
});

test("an event that has ended, or came only twice, is no alarm", () => {
  const rows = backOff("35m (x9 over 40m)", "pay-0") + backOff("20m (x2 over 21m)", "cart-0");
  expect(JSON.stringify(explained(EVENTS + rows))).not.toContain("Kubernetes reported");
});

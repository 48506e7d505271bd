import { expect, test } from "vitest";
import { type LogHeader, type LogRecord, SECOND } from "../../../../core/kernel/index.js";
import { reportOf } from "../../../report/index.js";
import { Timeline } from "../../timeline/index.js";
import { problemsIn, storyOf } from "../index.js";

const HOSTS = ["n-1", "n-2", "n-3"];
const HEADER: LogHeader = {
  orrery: 1,
  kind: "run",
  origin: { scenario: { name: "t", hosts: HOSTS.map((name) => ({ name })) } },
};

type Event = readonly [seconds: number, host: string, kind: string, data: object];

/** A served cluster whose members run, with these records. */
function logOf(...events: readonly Event[]): Timeline {
  const started = HOSTS.flatMap((host, i): Event[] => [
    [0, host, "host.up", { version: "1000.0.0" }],
    [0, host, "etcd.started", { member: `000000000000${i + 1}000`, cluster: "c" }],
  ]);
  const leads: Event = [0, "n-1", "etcd.role", { role: "leader", term: 2, lead: "n-1" }];
  const records = [...started, leads, ...events].map(
    ([seconds, host, kind, data], seq): LogRecord => ({
      seq,
      at: seconds * SECOND,
      host,
      kind,
      data,
      cause: null,
      type: kind.startsWith("outside.") ? "stimulus" : "fact",
    }),
  );
  return Timeline.of(HEADER, records);
}

const CLIENT = "127.0.0.1:5000 Patroni/3.2";
const failed = (at: number, host: string, error: string, took: number, code = ""): Event => {
  const about = { client: CLIENT, op: "kv-put", key: "/a", error, code, took: took * SECOND };
  return [at, host, "request.failed", about];
};
const sent = (at: number, request: object, call = at): Event => {
  const packet = { kind: "etcd-request", call, request, client: CLIENT };
  return [at, "n-1", "outside.packet", { kind: "packet", host: 0, packet }];
};
const pause = (at: number, host: number): Event => {
  const fault = { id: host, kind: "pause", host, at: at * SECOND, duration: 60 * SECOND };
  return [at, "", "fault.begin", { id: host, fault }];
};

const LEASE = "0000000000000007";
const lease = [
  sent(10, { op: "lease-grant", ttl: 10, id: LEASE }),
  sent(11, { op: "kv-put", key: "/service/db/leader", value: "a", lease: LEASE }),
  sent(20, { op: "lease-keep-alive", id: LEASE }),
];
const ranOut: Event = [
  ...([30, "n-1", "etcd.lease-expired"] as const),
  { lease: LEASE, ttl: 10, keys: ["/service/db/leader"], keyCount: 1 },
];

test("clients without a reply are the first problem, with the fault of their member", () => {
  const repeated = {
    error: "no reply",
    code: "",
    times: 4,
    since: 20 * SECOND,
    until: 32 * SECOND,
  };
  const log = logOf(
    pause(19, 1),
    failed(23, "n-2", "no reply", 3),
    ...([
      [42, "n-2", "request.repeated", repeated],
      [60, "n-1", "etcd.ready", {}],
    ] as const),
  );
  const { sentence, steps } = storyOf(log);
  expect(sentence).toBe("clients of n-2 got no reply for 12.0 s, because n-2 stopped executing");
  expect(steps.map(({ text }) => text)).toContain(
    "kv-put /a of Patroni/3.2 (127.0.0.1:5000) to n-2 got no reply within 3.0 s",
  );
});

test("errors that clients cause themselves are no problem of the cluster", () => {
  const error = "etcdserver: requested lease not found";
  expect(problemsIn(logOf(failed(20, "n-1", error, 5, "NotFound")))).toEqual([]);
});

test("a lease that ran out points at the put of its key and at the last keepalive", () => {
  const { sentence, steps } = storyOf(logOf(...lease, ranOut));
  const why = "because its client sent no more keepalives";
  expect(sentence).toBe(`the lease of /service/db/leader ran out, ${why}`);
  expect(steps.map(({ at, text }) => [at / SECOND, text])).toEqual([
    [11, "Patroni/3.2 (127.0.0.1:5000) set /service/db/leader with this lease"],
    [20, "Patroni/3.2 (127.0.0.1:5000) sent its last keepalive to n-1"],
    [30, "the lease of /service/db/leader ran out"],
  ]);
});

test("a client that goes on later did not stop its keepalives", () => {
  const late = sent(33, { op: "lease-keep-alive", id: LEASE });
  expect(storyOf(logOf(...lease, ranOut, late)).sentence).toMatch(
    /no keepalive reached etcd for 13/,
  );
});

test("a lease that runs out while members are paused is their fault", () => {
  const log = logOf(...lease, pause(21, 0), pause(22, 1), ranOut);
  expect(storyOf(log).sentence).toMatch(
    /because etcd had no quorum: n-1 and n-2 stopped executing$/,
  );
});

test("leases that nobody renews only limit how long their keys last", () => {
  expect(problemsIn(logOf(...lease.slice(0, 2), ranOut))).toEqual([]);
});

test("the report counts clients without a reply among the losses", () => {
  const { cluster } = reportOf(
    logOf(failed(20, "n-2", "no-reply", 12), [30, "n-1", "host.up", {}]),
  );
  expect(cluster.losses).toContainEqual(expect.objectContaining({ what: "clients", name: "n-2" }));
});

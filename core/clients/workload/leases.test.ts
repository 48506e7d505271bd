import { expect, test } from "vitest";
import type { Micros } from "../../kernel/index.js";
import { SECOND } from "../../kernel/index.js";
import { checkHistory } from "./check.js";
import { overdueLeases } from "./leases.js";
import { Script } from "./testing/script.js";

const EXACT = { drift: 0, jumps: 0 };

/** A key with a lease of one second, which is renewed after half of it, and expires some time later. */
function session(expiresAfter: Micros) {
  const script = new Script().call("owner", { op: "lease-grant", ttl: 1 });
  const [id = ""] = script.state.leases;
  script
    .call("owner", { op: "kv-put", key: "/a", value: "1", lease: id })
    .wait(SECOND / 2)
    .call("owner", { op: "lease-keep-alive", id })
    .wait(expiresAfter)
    .call("nobody", { op: "lease-revoke", id }, { unanswered: true })
    .watch({ key: "/a", startRevision: 1 })
    .put("/b", "2");
  const { calls, watches } = script.history();
  return { id, calls: calls.filter(({ client }) => client !== "nobody"), watches };
}

test("a lease expires with its keys once its time has passed since the last renewal", () => {
  const history = session(1.1 * SECOND);
  expect(checkHistory(history, { clocks: EXACT }).findings).toEqual([]);
});

test("a lease that expires half a second after its renewal is found, with what was possible instead", () => {
  const { findings } = checkHistory(session(SECOND / 2), { clocks: EXACT });
  expect(findings.map(({ check }) => check)).toContain("etcd-linearizability");
  expect(findings[0]?.detail).toContain(
    'put("/b", "2") from 1.000 s to 1.000 s returned at revision 4, but after the 2 operations that fit, ' +
      "at revision 3 was possible",
  );
});

test("a clock that jumps may end a lease earlier", () => {
  const clocks = { drift: 0, jumps: SECOND };
  expect(checkHistory(session(SECOND / 2), { clocks }).findings).toEqual([]);
});

test("a lease is overdue some seconds after its time, counted from the last fault", () => {
  const { id, calls } = session(SECOND);
  const overdueAt = (at: Micros, quietFrom: Micros) => overdueLeases(calls, EXACT, quietFrom, at);
  expect(overdueAt(4 * SECOND, 0)).toEqual([]);
  expect(overdueAt(5 * SECOND, 0)).toEqual([id]);
  expect(overdueAt(5 * SECOND, 2 * SECOND)).toEqual([]);
});

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { cluster, defineDaemon, unique } from "../../check/index.js";
import { checkClusters, daemonRequests } from "../index.js";
import { lease } from "./lease.js";

test("users are served during an OS update", { timeout: 60_000 }, () =>
  cluster({ hosts: 5 })
    .unit("web@.service", "[Service]\nExecStart=/bin/web")
    .at("5s", "start web@{1..2}.service")
    .at("20s", "publish 1010.0.0")
    .always("a copy runs", (now) => now.running("web@*").length > 0, { within: "30s" })
    .check({ seeds: 5 }),
);

test("the lease has one holder", { timeout: 60_000 }, () =>
  cluster({ etcd: false })
    .daemon(lease, { copies: 3 })
    .always("one holder", (now) => now.states(lease).filter(({ leads }) => leads).length <= 1)
    .sometimes("the holder changes", (now) => now.said("elected").length > 1)
    .check({ seeds: 200 }),
);

test("a lease that begins with a free grant gets two holders", { timeout: 60_000 }, async () => {
  const forgetful: typeof lease = {
    ...lease,
    create: (process) => ({ ...lease.create(process), granted: null }),
  };
  const check = cluster({ etcd: false })
    .daemon(forgetful)
    .always("one holder", (now) => now.states(lease).filter(({ leads }) => leads).length <= 1)
    .check();
  await expect(check).rejects.toThrow(/"one holder" was false.*lease started on/s);
});

/** Hands out ranges of numbers, and must never hand out a number twice. */
const tickets = defineDaemon<{ last: number }, never, number, { count: number }>({
  program: "tickets",
  create: ({ stored }) => ({ last: stored ?? 0 }),
  step(state, stimulus, _now, { facts, effects }) {
    if (stimulus.kind === "request") {
      state.last += stimulus.request.count;
      effects.push({ kind: "store", value: state.last });
    }
    if (stimulus.kind === "stored") facts.push({ kind: "issued", value: stimulus.value });
  },
});

test("no ticket is issued twice", { timeout: 60_000 }, async () => {
  const counts = fc.record({ count: fc.integer({ min: 1, max: 3 }) });
  await checkClusters(daemonRequests(tickets, counts, { copies: 1 }), (requests) =>
    cluster({ etcd: false })
      .daemon(tickets, { copies: 1, requests })
      .always("no range ends twice at one number", unique("issued")),
  );
});

test("a ticket that is issued before it is stored shrinks to two requests", {
  timeout: 60_000,
}, async () => {
  const hasty: typeof tickets = {
    ...tickets,
    step(state, stimulus, now, out) {
      if (stimulus.kind !== "request") return;
      tickets.step(state, stimulus, now, out);
      out.facts.push({ kind: "issued", value: state.last });
    },
  };
  const counts = fc.record({ count: fc.integer({ min: 1, max: 3 }) });
  const check = checkClusters(daemonRequests(hasty, counts, { copies: 1 }), (requests) =>
    cluster({ etcd: false })
      .daemon(hasty, { copies: 1, requests })
      .always("unique", unique("issued")),
  );
  const message = await check.then(String, (error) => error.message);
  expect(message.split("\n")[0].match(/"request"/g)).toHaveLength(2);
  expect(message).toContain("which was not yet on its disk");
});

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { DAY, HOUR } from "../../kernel/index.js";
import { FLATCAR } from "./testing/questions.js";
import { Service } from "./testing/service.js";

const idsOf = (count: number, prefix = "h") => Array.from({ length: count }, (_, i) => prefix + i);

function withWave(percent: number, machines?: string[]) {
  const first = { at: 0, share: percent * 10_000, ...(machines && { machines }) };
  const waves = [first, { at: 3 * DAY, share: 1_000_000 }];
  return new Service(FLATCAR.policy({ waves }), FLATCAR.release("2.0.0"));
}

/** Each host checks twice, because its wave may have grown since its first check. */
const offered = (service: Service, hosts: readonly string[]) =>
  new Set([...hosts, ...hosts].filter((host) => service.check(host) !== null));

// A hash alone gave a wave of 30 % five hosts of ten.
test("a wave gets its share of the hosts, rounded down to at least one, whenever they have joined", async () => {
  const [size, percent] = [fc.integer({ min: 1, max: 40 }), fc.integer({ min: 1, max: 99 })];
  await fc.assert(
    fc.property(size, percent, fc.nat(40), fc.nat(), (size, percent, known, salt) => {
      const service = withWave(percent);
      const hosts = idsOf(size, `${salt}-`);
      offered(service, hosts.slice(0, known));
      service.change(FLATCAR.publish("2.0.0"));
      expect(offered(service, hosts).size).toBe(Math.max(1, Math.floor((percent * size) / 100)));
    }),
    { numRuns: 100 },
  );
});

test("the share of a wave with named hosts is one of those", () => {
  const service = withWave(50, idsOf(4));
  service.change(FLATCAR.publish("2.0.0"));
  expect(offered(service, idsOf(20)).size).toBe(2);
});

test("hosts that have been gone for a day make no wave larger", () => {
  const service = withWave(30);
  offered(service, idsOf(60, "gone"));
  service.wait(DAY + HOUR);
  offered(service, idsOf(10));
  service.change(FLATCAR.publish("2.0.0"));
  expect(offered(service, idsOf(10)).size).toBe(3);
});

test("a host that has begun stays in its wave when others join", () => {
  const service = withWave(10);
  service.change(FLATCAR.publish("2.0.0"));
  offered(service, idsOf(15));
  service.wait(HOUR);
  expect([...offered(service, idsOf(15))]).toEqual(["h0"]);
});

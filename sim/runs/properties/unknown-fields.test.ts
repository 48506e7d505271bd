import assert from "node:assert";
import { inspect } from "node:util";
import { expect, test } from "vitest";
import { parseScenario } from "../../scenario/index.js";
import { judge } from "../judges/judge.js";
import { type Predicate, property } from "./property.js";

const parsed = parseScenario(
  "orrery: 1\nname: shop\nduration: 40s\nhosts: [{ group: node, count: 2, os: { version: 1.0.0 } }]",
  { file: "shop.yaml" },
);
if (!parsed.ok) throw new Error("the scenario is wrong");
const check = (holds: Predicate) =>
  judge({ scenario: parsed.value, seed: 1 }, false, {
    properties: [property("always", "it", holds)],
  });

test("a property that reads a field which does not exist is a mistake", () => {
  expect(() => check((now) => now.hosts.every((host) => Object(host).isUp !== false))).toThrow(
    '"it": it reads the field isUp, which does not exist; did you mean up?',
  );
  expect(() => check((now) => !Object(now).partitioned)).toThrow(/partitioned.*there are seconds/);
});

test("libraries may ask a host for any field", () => {
  const { failed, first } = check((now) => {
    const host = now.host("node-1");
    expect(host).toMatchObject({ name: "node-1" });
    expect(now.hosts).toContainEqual(host);
    assert.deepStrictEqual(host, now.hosts[0]);
    return [inspect(host), JSON.stringify(host), structuredClone(host).name].every((text) =>
      text.includes("node-1"),
    );
  });
  expect([failed, first]).toEqual([false, undefined]);
});

test("hosts without etcd give a property of hosts something to judge, but not one of etcd", () => {
  const started = (holds: Predicate) => check(holds).coverage?.started;
  expect(started((now) => now.hosts.every(({ version }) => version !== "2.0.0"))).toBe(true);
  expect(started((now) => now.hosts.filter(({ etcd }) => etcd === "leader").length < 2)).toBe(
    false,
  );
  expect(started((now) => now.leader() !== "node-2")).toBe(false);
});

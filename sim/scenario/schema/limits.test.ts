import { expect, test } from "vitest";
import { expandBraces } from "../resolve/names.js";
import { problemsOf, SMALL } from "../testing.js";

const BARE = SMALL.slice(0, SMALL.indexOf("timeline:"));
const start = (units: string): string =>
  `{ at: 1m, do: fleet-start, units: ["web@{${units}}.service"] }`;

test.each([
  ["clients: [{ group: c, count: 1..1000000 }]", "1000000 clients", "at most 10000"],
  [
    "clients: [{ group: c, count: 6000 }, { group: d, count: 6000 }]",
    "12000 clients",
    "at most 10000",
  ],
  ["clients: [{ group: c, value_size: 0..1GiB }]", "1024 MiB in one value", "at most 16"],
  [
    "clients: [{ group: c, count: 300, value_size: 1MiB }]",
    "300 MiB in one value of each client",
    "at most 256",
  ],
  [
    "faults: { budget: { crash: { count: 9000, for: 1s }, pause: { count: 1..2000, for: 1s } } }",
    "11000 faults in a run",
    "at most 10000",
  ],
  [
    "operators: [{ from: 1m, until: 2m, count: 999999, do: fleet-start, units: web@1.service }]",
    "999999 random commands in a run",
    "at most 100000",
  ],
  [
    'operators: [{ from: 1m, until: 2m, count: 1, do: stop, hosts: core, units: "a@{0..10000}.service" }]',
    '"a@{0..10000}.service"',
    "at most 10000 units",
  ],
  [`timeline: [${start("1..99999999")}]`, '"web@{1..99999999}.service"', "at most 10000 units"],
])("%s is refused with its limit", (text, found, limit) => {
  expect(problemsOf(BARE + text)).toMatchObject([
    { found, expected: expect.stringContaining(limit) },
  ]);
});

test("a value may be larger than etcd accepts", () => {
  expect(problemsOf(`${BARE}clients: [{ group: c, count: 16, value_size: 16MiB }]`)).toEqual([]);
});

test("a range of units counts up or down, as in a shell", () => {
  expect(expandBraces("a{2..1}")).toEqual(["a2", "a1"]);
  expect(expandBraces("a{9999999..10000000}")).toEqual(["a9999999", "a10000000"]);
});

import { expect, test } from "vitest";
import type { Inventory } from "../../../core/operate/capacity/index.js";
import { readQuestion } from "./capacity-answer.js";

const inventory: Inventory = {
  resources: [
    { name: "cpu", unit: "milli" },
    { name: "memory", unit: "bytes" },
  ],
  hosts: [],
  pods: [],
  budgets: [],
  leftOut: [],
};

test("sizes are read as Kubernetes writes them", () => {
  const read = readQuestion(inventory, { fit: "cpu=150m, memory=4Gi", lose: "zone,host,zone" });
  expect(read).toMatchObject({
    ok: true,
    value: { fit: { cpu: 150, memory: 4 * 2 ** 30 }, lose: ["zone", "host"], packing: "best-fit" },
  });
});

test.each([
  [{ fit: "cpus=2" }, '"cpus"', "Did you mean cpu?"],
  [{ fit: "cpu=-1" }, '"cpu=-1"', "See --help."],
  [{ fit: "cpu=1,cpu=2" }, '"cpu=2"', "See --help."],
  [{ lose: "hosts" }, '"hosts"', "Did you mean host?"],
  [{ add: ["cpu=8"] }, '"cpu=8"', undefined],
  [{ add: ["2"] }, '"2"', undefined],
  [{ without: ["zone=x"] }, '"zone=x"', undefined],
  [{ require: [{ kind: "quorum" as const }] }, '"quorum"', "Add --lose or --down."],
  [{ packing: "best" }, '"best"', undefined],
])("%o is refused with the place and an advice", (flags, found, advice) => {
  const read = readQuestion(inventory, flags);
  const [error] = read.ok ? [] : read.diagnostics;
  expect(error).toMatchObject({
    code: "E_FLAG",
    found,
    ...(advice === undefined ? {} : { advice }),
  });
});

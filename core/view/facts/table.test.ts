import { expect, test } from "vitest";
import { HostNames } from "../host-names.js";
import { describe, FACT_DESCRIPTIONS, factSentence } from "./index.js";

const names = HostNames.of({ orrery: 1, kind: "run", origin: { hosts: ["a1", "a2"] } });
const sentence = (kind: string, data: unknown, host = "") =>
  factSentence({ kind, host, data }, names);

/** Every field has the same value. */
const filledWith = (value: unknown) => new Proxy({}, { get: () => value });

test("every kind prints whatever an old or damaged log has as its data", () => {
  const values = ["\u001b[2J", "constructor", 7, null, ["\u001b"], { kind: "\u001b" }];
  for (const kind of Object.keys(FACT_DESCRIPTIONS)) {
    for (const data of [null, 7, {}, ...values.map(filledWith)]) {
      const text = `${describe(kind, data, names)} ${sentence(kind, data, "\u001b")}`;
      expect(text, kind).not.toMatch(/undefined|NaN|\[object|function|\p{Cc}/u);
    }
  }
});

test("a kind without a sentence of its own gets one from its meaning", () => {
  expect(sentence("raft.vote-requested", { to: "a2", lastTerm: 1 }, "a1")).toBe(
    "a1 requested a vote: to a2, last term 1",
  );
  expect(sentence("docker.up", {}, "a1")).toBe("on a1, the docker daemon serves");
});

test("a fact of an unknown kind prints its fields", () => {
  expect(sentence("kubelet.ready", { pods: 3 }, "a1")).toBe("a1: kubelet.ready pods=3");
  expect(describe("constructor", { pods: 3 })).toBe("pods=3");
});

test("an operator's partition counts no services among the hosts", () => {
  const to = ["a2", "discovery", "omaha", "registry", "client"];
  expect(sentence("operator.action", { do: "partition", from: ["a1"], to })).toBe(
    "an operator cut off a1 from all other hosts",
  );
});

test("a fault or an action of a new kind has a sentence without a row", () => {
  const fault = { id: 1, kind: "full-disk", at: 5, duration: 9, host: 1, free: 0 };
  expect(sentence("fault.begin", { id: 1, fault })).toBe(
    "the fault full-disk began on a2 (free 0)",
  );
  expect(sentence("operator.action", { do: "drain", hosts: ["a1"], maxPods: 2 })).toBe(
    "an operator ran the action drain on a1 (max pods 2)",
  );
});

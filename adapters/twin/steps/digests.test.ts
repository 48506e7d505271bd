import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import type { Note } from "../../../core/operate/rollout/index.js";
import type { HostStatus, SlotStatus } from "../../../core/operate/status/index.js";
import { inTermsOf, withDigests } from "./digests.js";
import { resolveImage } from "./registry.js";

const digest = (digit: string) => `sha256:${digit.repeat(64)}`;

const INDEX = JSON.stringify({ manifests: [{ digest: digest("8") }] });
const INDEX_DIGEST = `sha256:${createHash("sha256").update(INDEX).digest("hex")}`;
const CONFIG = JSON.stringify({ config: { Labels: { "org.opencontainers.image.version": "9" } } });

const registry = {
  run: async (script: string) => ({
    code: 0,
    stdout: script.includes("--raw") ? INDEX : CONFIG,
    stderr: "",
  }),
};
const pin = await resolveImage(registry, "localhost:5000/os:v8", "9");

const slot = (digit: string, isBooted: boolean, reference = "os:v7"): SlotStatus => ({
  name: digest(digit),
  version: "9",
  isBooted,
  isNext: isBooted,
  state: "good",
  image: { reference, digest: digest(digit), commit: `commit${digit}` },
});

const hostWith = (...slots: SlotStatus[]): HostStatus => ({
  name: "h",
  machineId: "m",
  bootId: "new",
  uptime: 0,
  os: "centos",
  version: "9",
  system: "bootc",
  slots,
  isInstalling: false,
  installError: "",
  needsReboot: false,
  agents: [],
  etcd: null,
  failedUnits: [],
});

const noteOf = (version: string, from: string): Note => ({
  phase: "rebooting",
  version,
  from,
  bootId: "old",
  driver: "d",
  isMember: false,
  oldError: "",
  rolloutAt: 0,
  hostAt: 0,
  failure: null,
});

test("a host runs a release only if it has one of its digests, whatever the label says", () => {
  expect(pin).toMatchObject({ repository: "localhost:5000/os", digest: INDEX_DIGEST, label: "9" });
  expect(withDigests(hostWith(slot("7", true)), null, pin).version).toBe("9@sha256:777777777777");
  expect(withDigests(hostWith(slot("8", true)), null, pin).version).toBe(pin.version);
});

test("without an image, as for --back, a host still runs the release that its note names", () => {
  const host = hostWith(slot("8", true, `os@${INDEX_DIGEST}`), slot("7", false));
  expect(withDigests(host, noteOf(pin.version, digest("7"))).version).toBe(pin.version);
  const rebooted = { ...noteOf("", ""), lastUpdate: noteOf(pin.version, digest("7")) };
  expect(withDigests(host, rebooted).version).toBe(pin.version);
});

test("a note without digests, which names the kept slot by its commit, is understood", () => {
  const note = noteOf("9", "commit7");
  const status = withDigests(hostWith(slot("8", true), slot("7", false)), note, pin);
  expect(inTermsOf(status, note, pin)).toMatchObject({ version: pin.version, from: digest("7") });
});

import * as z from "zod";
import type { Parsed } from "../../core/kernel/index.js";
import type { HostReading, HostStatus, LockStatus } from "../../core/operate/status/index.js";
import { SourceDocument } from "./yaml/document.js";
import { reportIssues } from "./yaml/issues.js";
import { checkText } from "./yaml/text.js";

const text = z.string().max(4_096);
const count = z.int().min(0);

const lock: z.ZodType<LockStatus> = z.object({
  kind: z.enum(["locksmith", "kured"]),
  group: text,
  max: z.int(),
  holders: z.array(text),
  revision: z.number(),
});

/** The parts of a status that a scenario is made from. Other keys are dropped, because later releases may add some. */
export const statusJson: z.ZodType<HostStatus> = z.object({
  name: text,
  machineId: text,
  bootId: text,
  uptime: z.number(),
  os: text,
  version: text,
  system: z.enum(["rauc", "flatcar", "rpm-ostree", "bootc", "sysupdate", "packages", "unknown"]),
  slots: z.array(
    z.object({
      name: text,
      version: text.nullable(),
      isBooted: z.boolean(),
      isNext: z.boolean(),
      state: z.enum(["good", "trying", "bad", "unknown"]),
    }),
  ),
  isInstalling: z.boolean(),
  installError: text,
  needsReboot: z.boolean(),
  agents: z.array(
    z.object({
      name: text,
      state: text,
      reboots: z.boolean(),
      askedAgo: z.number().nullable(),
      strategy: text.exactOptional(),
      window: text.exactOptional(),
    }),
  ),
  etcd: z
    .object({
      id: text,
      role: z.enum(["leader", "follower", "learner", "no-leader", "down", "unknown"]),
      term: z.number(),
      voters: count.max(1_000).nullable(),
      cluster: text.exactOptional(),
      version: text.exactOptional(),
      members: z.array(z.object({ id: text, name: text, votes: z.boolean() })).exactOptional(),
      heartbeat: count.exactOptional(),
      election: count.exactOptional(),
    })
    .nullable(),
  failedUnits: z.array(text),
  baseline: z.object({ required: z.array(text), optional: z.array(text) }).exactOptional(),
  restarted: z.array(z.object({ name: text, hasCrashed: z.boolean() })).exactOptional(),
  lock: lock.exactOptional(),
});

const surveyJson = z.object({
  hosts: z.array(z.object({ name: text, status: statusJson.nullable() })),
  locks: z.array(lock).default([]),
});

/** What `orrery status` has found. */
export interface StatusFile {
  readonly readings: readonly HostReading[];
  readonly locks: readonly LockStatus[];
}

/** Parses the output of `orrery status --json` or `--format yaml`. */
export function parseStatusFile(written: string, file: string): Parsed<StatusFile> {
  const checked = checkText(written, file);
  if (!checked.ok) return checked;
  const source = new SourceDocument(written.replace(/\r\n?/g, "\n"), file);
  const values = source.values();
  if (source.problems.length === 0 && !Array.isArray(Object(values).hosts)) {
    const found = values == null ? "an empty file" : 'a file without a list "hosts"';
    const expected = "a recording of hosts, or the output of `orrery status --json`";
    source.report([], "E_SCENARIO_VALUE", found, expected, "Save that output to a file.");
  }
  if (source.problems.length > 0) return { ok: false, diagnostics: source.problems };
  const parsed = surveyJson.safeParse(values);
  if (!parsed.success) {
    reportIssues(source, values, parsed.error.issues.slice(0, 3));
    return { ok: false, diagnostics: source.problems };
  }
  const readings = parsed.data.hosts.map(
    ({ name, status }): HostReading =>
      status === null ? { name, status, error: "no answer" } : { name, status },
  );
  return { ok: true, value: { readings, locks: parsed.data.locks }, warnings: [] };
}

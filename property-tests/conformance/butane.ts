import { type FilesDir, translateButane } from "../../core/models/butane/index.js";
import { fromUtf8, gunzip } from "../../core/models/cloudconfig/index.js";
import { decodeDataUrl, formatPath } from "../../core/models/ignition/index.js";
import type { Suite } from "./suite.js";
import { forEachRow } from "./witness.js";

/** Butane's verdicts, messages and results. */
export const butane: Suite = {
  name: "butane",
  about: "verdicts, messages and decoded results of configs, against Butane 0.29.0",
  run(dataDir, report) {
    forEachRow(dataDir, "butane/cases.jsonl", report, butaneCase, JSON.stringify);
  },
};

interface Case {
  readonly id: string;
  readonly text: string;
  readonly ok: boolean;
  readonly messages: readonly { severity: string; path: string | null }[];
  readonly ignition: unknown;
  readonly files?: Readonly<Record<string, string>>;
}

/** Messages are sorted, because Butane reports unused keys in the order of a Go map. */
function butaneCase(row: Case): { expected: unknown; actual: unknown } {
  const { config, messages } = translateButane(row.text, row.files && filesDir(row.files));
  const own = messages.map(({ severity, path }) => `${severity} ${path && formatPath(path)}`);
  // Butane closes a report that has errors with a line that says so.
  if (messages.some(({ severity }) => severity === "error")) own.push("fatal null");
  const recorded = row.messages.map(({ severity, path }) => `${severity} ${path}`);
  return {
    expected: [row.ok, ...recorded.sort(), decoded(row.ignition)],
    actual: [config !== null, ...own.sort(), decoded(config)],
  };
}

function filesDir(files: Readonly<Record<string, string>>): FilesDir {
  return {
    read: (path) => (files[path] === undefined ? "no such file" : { text: files[path] }),
    list: (folder) =>
      Object.keys(files)
        .filter((path) => path.startsWith(`${folder}/`))
        .sort()
        .map((path) => ({
          kind: "file",
          path: path.slice(folder.length + 1),
          isExecutable: false,
        })),
  };
}

/** A config with sorted keys, without empty values, and with the texts of `data:` URLs in their place. */
function decoded(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(decoded);
  if (typeof value !== "object" || value === null) return value;
  const fields: Record<string, unknown> = { ...value };
  const bytes = typeof fields.source === "string" ? decodeDataUrl(fields.source) : "";
  if (typeof bytes !== "string") {
    const plain = fields.compression === "gzip" ? gunzip(bytes, 1 << 24) : null;
    fields.source = { text: fromUtf8(plain ?? bytes) };
    if (plain !== null) fields.compression = "";
  }
  const entries = Object.keys(fields)
    .sort()
    .map((key) => [key, decoded(fields[key])] as const);
  return Object.fromEntries(
    entries.filter(([, child]) => !/^(?:\{\}|\[\]|null)$/.test(JSON.stringify(child))),
  );
}

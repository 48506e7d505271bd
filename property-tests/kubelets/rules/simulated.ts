/** Runs the pods with `orrery run --manifests`, whose drains delete them. */
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { openLog } from "../../../adapters/files/orlog/index.js";
import { type LogRecord, SECOND } from "../../../core/kernel/index.js";
import { fieldsOf, textOf } from "../../../core/view/index.js";
import { AGENT, DAEMON_SET, IMAGE, PODS } from "./pods.js";
import { API, notesIn, type Observation } from "./timeline.js";

const DATE = "2030-01-01";

/** A rehearsal needs a Service and a client. These send nothing, because requests would cost more than the pods. */
const SERVICE = {
  apiVersion: "v1",
  kind: "Service",
  metadata: { name: AGENT },
  spec: { selector: { app: AGENT }, ports: [{ port: 80 }] },
};
const FILES = {
  "pods.yaml": [DAEMON_SET, ...PODS, SERVICE].map((each) => JSON.stringify(each)).join("\n---\n"),
  "policy.yaml": "reboot: { max_reboots: 1, drain: { force: true } }",
  "client.mjs": `const stored = new Map();
export const write = ({ key, value }) => void stored.set(key, value);
export const read = ({ key }) => stored.get(key);`,
};

/** By the `event` of a fact `kubernetes.pod`. */
const API_EVENTS: Readonly<Record<string, string>> = { evicted: "deleted", gone: "gone" };

interface Run {
  /** The command that starts Orrery. */
  readonly program: readonly [node: string, file: string];
  /** The archive of the image. */
  readonly image: string;
  readonly folder: string;
  readonly seed: number;
}

export function observeSimulated({ program, image, folder, seed }: Run): Observation[] {
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(folder, name), text);
  const [node, file] = program;
  const words = `run -q --manifests pods.yaml --rollout policy.yaml --client client.mjs --date ${DATE} --seed ${seed} --out pods.orlog --overwrite`;
  const { status, stdout, stderr } = spawnSync(
    node,
    [file, ...words.split(" "), `--image=${IMAGE}=${image}`],
    { cwd: folder, encoding: "utf8" },
  );
  const log = openLog(join(folder, "pods.orlog"));
  if (status !== 0 || !log.ok) throw new Error(`the simulation has failed:\n${stdout}${stderr}`);
  const records = [...log.value.records()];
  return [...printedIn(records), ...apiIn(records)];
}

/** After a reboot the agent prints the file again. */
function printedIn(records: readonly LogRecord[]): Observation[] {
  const lines = new Map<string, string>();
  for (const { kind, host, data } of records)
    if (kind === "program.printed") lines.set(textOf(fieldsOf(data), "text"), host);
  return [...lines].flatMap(([line, host]) => notesIn([line], host));
}

function apiIn(records: readonly LogRecord[]): Observation[] {
  const observations: Observation[] = [];
  const bootedAt = new Map<string, number>();
  const created = new Set<string>();
  const add = (at: number, pod: string, event: string | undefined): void => {
    if (event === undefined || pod.startsWith(AGENT)) return;
    observations.push({ at: Date.parse(DATE) / 1_000 + at / SECOND, pod, container: API, event });
  };
  for (const { at, kind, host, data } of records) {
    const field = (name: string): string => textOf(fieldsOf(data), name);
    if (kind === "host.up") bootedAt.set(host, at);
    if (kind === "kubernetes.pod")
      add(at, field("pod").replace("default/", ""), API_EVENTS[field("event")]);
    if (kind !== "kubelet.status") continue;
    // The pods are there from the start, so a kubelet learns of them when its node has booted.
    if (!created.has(field("pod"))) add(bootedAt.get(host) ?? NaN, field("pod"), "created");
    created.add(field("pod"));
    if (field("status").endsWith("ready")) add(at, field("pod"), field("status"));
  }
  return observations;
}

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { vi } from "vitest";
import { stringify } from "yaml";
import { planCommand } from "../plan.js";

/** An object of Kubernetes. */
export interface Item {
  readonly kind: string;
  readonly [key: string]: unknown;
}

export const list = (...items: readonly object[]): object => ({
  apiVersion: "v1",
  items,
  kind: "List",
});

/** Several documents, as `helm template` prints them. */
export const documents = (...items: readonly object[]): string =>
  items
    .map((item) => `---\n# Source: chart\n${stringify(item, { aliasDuplicateObjects: false })}`)
    .join("");

/** Ready nodes `n1`, `n2` and so on. */
export const nodes = (count: number): Item[] =>
  Array.from({ length: count }, (_, i) => ({
    apiVersion: "v1",
    kind: "Node",
    metadata: { name: `n${i + 1}` },
    status: {
      allocatable: { cpu: "4", memory: "8Gi" },
      conditions: [{ type: "Ready", status: "True", lastHeartbeatTime: "2027-01-11T09:00:00Z" }],
    },
  }));

const containers = [{ name: "main", resources: { requests: { cpu: "100m" } } }];

/** The running pods of a Deployment, on the nodes with these numbers. */
export const pods = (app: string, on: readonly number[], metadata = {}, spec = {}): Item[] =>
  on.map((node, i) => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      name: `${app}-${i}`,
      namespace: "shop",
      labels: { app, "pod-template-hash": "7f9" },
      ownerReferences: [
        { apiVersion: "apps/v1", kind: "ReplicaSet", name: `${app}-7f9`, controller: true },
      ],
      ...metadata,
    },
    spec: { nodeName: `n${node}`, containers, ...spec },
    status: { phase: "Running" },
  }));

export const budget = (app: string, limit: object, metadata = {}): Item => ({
  apiVersion: "policy/v1",
  kind: "PodDisruptionBudget",
  metadata: { name: app, namespace: "shop", ...metadata },
  spec: { selector: { matchLabels: { app } }, ...limit },
});

export const deployment = (app: string, replicas?: number, metadata = {}): Item => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: app, namespace: "shop", ...metadata },
  spec: { replicas, template: { metadata: { labels: { app } }, spec: { containers } } },
});

/** Runs `orrery plan` on these files in their order. A name with a slash passes its folder. */
export async function plan(
  words: string,
  files: Readonly<Record<string, string | object>>,
): Promise<{ readonly text: string; readonly code: number }> {
  const top = mkdtempSync(join(tmpdir(), "orrery-plan-"));
  const log = vi.spyOn(console, "log").mockImplementation(() => {});
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  try {
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(join(top, name)), { recursive: true });
      writeFileSync(
        join(top, name),
        typeof content === "string" || content instanceof Uint8Array
          ? content
          : JSON.stringify(content),
      );
    }
    const paths = new Set(Object.keys(files).map((name) => join(top, name.replace(/\/.*/, ""))));
    await planCommand().parseAsync([...words.split(" "), ...paths], { from: "user" });
    return {
      text: [...log.mock.calls, ...write.mock.calls].join("\n"),
      code: Number(process.exitCode ?? 0),
    };
  } finally {
    process.exitCode = undefined;
    log.mockRestore();
    write.mockRestore();
    rmSync(top, { recursive: true });
  }
}

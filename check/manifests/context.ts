/** Reads a live cluster into one file of manifests, so that a printed command repeats its run without the cluster. */

import { KubectlError, listForRehearsal } from "../../adapters/inventory/index.js";
import type { Parsed } from "../../core/kernel/index.js";
import { failedIn } from "../../sim/scenario/index.js";

/** The kind of an object that stands for a listing which has failed. The result names its `reason` as untested. */
export const UNLISTED = "Unlisted";

function adviceOn(failure: string, context: string): string {
  if (/^no program/.test(failure)) return "Install kubectl, or pass a dump with --manifests.";
  if (/forbidden/i.test(failure))
    return "Ask for a role that may list this kind, as docs/reference/clusters.md shows, or pass a dump with --manifests.";
  return `Check that this works: kubectl --context ${context} get nodes`;
}

/** Returns a list as JSON, with one object in each line. It only reads, and reads no Secret. */
export function dumpCluster(context: string, namespaces: readonly string[]): Parsed<string> {
  const objects: object[] = [];
  try {
    for (const each of listForRehearsal(context, namespaces)) {
      if ("about" in each) {
        const { kind: name, reason } = each;
        objects.push({ apiVersion: "orrery/v1", kind: UNLISTED, metadata: { name }, reason });
      } else if (typeof each.content === "object" && "parts" in each.content) {
        const { items } = JSON.parse(Buffer.concat([...each.content.parts]).toString());
        for (const item of items) objects.push(item);
      }
    }
  } catch (error) {
    if (!(error instanceof KubectlError || error instanceof SyntaxError)) throw error;
    const advice = adviceOn(error.message, context);
    const expected = "the objects of the cluster";
    return failedIn(
      "--context",
      JSON.stringify(error.message),
      expected,
      advice,
      "E_FILE_UNREADABLE",
    );
  }
  const lines = objects.map((object) => JSON.stringify(object)).join(",\n");
  return {
    ok: true,
    value: `{"apiVersion":"v1","kind":"List","items":[\n${lines}\n]}\n`,
    warnings: [],
  };
}

/** Reads a live cluster into one file of manifests, so that a printed command repeats its run without the cluster. */

import { KubectlError, listForRehearsal, listResource } from "../../adapters/inventory/index.js";
import type { Parsed } from "../../core/kernel/index.js";
import { quoteWord } from "../../core/models/shell/index.js";
import { failedIn } from "../../sim/scenario/index.js";
import { type Listed, type Scope, unlistedOf, withOperators } from "./cluster-operators.js";

function adviceOn(failure: string, context: string): string {
  if (/^no program/.test(failure)) return "Install kubectl, or pass a dump with --manifests.";
  if (/forbidden/i.test(failure))
    return "Ask for a role that may list this kind, as docs/reference/clusters.md shows, or pass a dump with --manifests.";
  return `Check that this works: kubectl --context ${quoteWord(context)} get nodes`;
}

function objectsIn(listings: ReturnType<typeof listForRehearsal>): Listed[] {
  const objects: Listed[] = [];
  for (const each of listings) {
    if ("about" in each) objects.push(unlistedOf(`${each.kind}`, each.reason));
    else if (typeof each.content === "object" && "parts" in each.content) {
      const { items } = JSON.parse(Buffer.concat([...each.content.parts]).toString());
      for (const item of items) objects.push(item);
    }
  }
  return objects;
}

/** What `--context` has read. */
export interface Dump {
  /** A list as JSON, with one object in each line. */
  readonly text: string;
  /** Those whose workloads are to run: the chosen ones, and then those of their operators. */
  readonly namespaces: string[];
}

/** It only reads, and reads no Secret. */
export function dumpCluster(context: string, scope: Scope): Parsed<Dump> {
  try {
    const { objects, namespaces } = withOperators(
      objectsIn(listForRehearsal(context, scope.namespaces)),
      scope,
      (resource, namespace) => objectsIn(listResource(context, resource, namespace)),
    );
    const lines = objects.map((object) => JSON.stringify(object)).join(",\n");
    const text = `{"apiVersion":"v1","kind":"List","items":[\n${lines}\n]}\n`;
    return { ok: true, value: { text, namespaces }, warnings: [] };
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
}

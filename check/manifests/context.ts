/** Reads a live cluster into one file of manifests, so that a printed command repeats its run without the cluster. */

import { KubectlFailure, kubectlFor } from "../../adapters/clients/kubernetes/index.js";
import { type Listings, listForRehearsal, listResource } from "../../adapters/inventory/index.js";
import type { Parsed } from "../../core/kernel/index.js";
import { quoteWord } from "../../core/models/shell/index.js";
import { failedIn } from "../../sim/scenario/index.js";
import { type Listed, type Scope, unlistedOf, withOperators } from "./cluster-operators.js";

function adviceOn(failure: string, context: string): string {
  if (/not on the PATH/.test(failure)) return "Install kubectl, or pass a dump with --manifests.";
  if (/forbidden/i.test(failure))
    return "Ask for a role that may list this kind, as docs/reference/containers.md shows, or pass a dump with --manifests.";
  return `Check that this works: kubectl --context ${quoteWord(context)} get nodes`;
}

/** As `kubectl get` prints them. The API server names the kind of built-in objects only once, for their list. */
function itemsOf(page: Uint8Array): Listed[] {
  const { apiVersion, kind = "", items } = JSON.parse(Buffer.from(page).toString());
  return (items ?? []).map((item: { metadata?: { managedFields?: unknown } }) => {
    delete item.metadata?.managedFields;
    return { apiVersion, kind: kind.replace(/List$/, ""), ...item };
  });
}

function objectsIn(listings: Listings): Listed[] {
  const objects: Listed[] = [];
  for (const each of listings) {
    if ("about" in each) objects.push(unlistedOf(`${each.kind}`, each.reason));
    else if (typeof each.content === "object" && "parts" in each.content) {
      for (const page of each.content.parts) for (const item of itemsOf(page)) objects.push(item);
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
export async function dumpCluster(context: string, scope: Scope): Promise<Parsed<Dump>> {
  // A person may have to log in during the first request.
  const kubectl = kubectlFor(context, { timeoutMs: 120_000 });
  try {
    const { objects, namespaces } = await withOperators(
      objectsIn(await listForRehearsal(kubectl, scope.namespaces)),
      scope,
      async (resource, namespace) => objectsIn(await listResource(kubectl, resource, namespace)),
    );
    const lines = objects.map((object) => JSON.stringify(object)).join(",\n");
    const text = `{"apiVersion":"v1","kind":"List","items":[\n${lines}\n]}\n`;
    return { ok: true, value: { text, namespaces }, warnings: [] };
  } catch (error) {
    if (!(error instanceof KubectlFailure)) throw error;
    const advice = adviceOn(error.message, context);
    const expected = "the objects of the cluster";
    return failedIn(
      "--context",
      JSON.stringify(error.message),
      expected,
      advice,
      "E_FILE_UNREADABLE",
    );
  } finally {
    kubectl.close();
  }
}

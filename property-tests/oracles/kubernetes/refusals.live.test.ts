/** The real API server judges the table of changes that `check/manifests/upgrade.test.ts` gives to Orrery. */
import { once } from "node:events";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { CHANGES, CLASSES } from "../../../check/manifests/testing/changes.js";
import { whyNot } from "../../live/needs.js";
import { KubernetesLab } from "./lab.js";

describe.skipIf(whyNot("kubernetes") !== null)("kubectl apply", { timeout: 60_000 }, () => {
  let lab: KubernetesLab;

  /** Gives the error, which is empty after a success. */
  async function kubectl(words: string, input?: object): Promise<string> {
    const child = lab.kubectl(...words.split(" "), ...(input ? ["-f", "-"] : []));
    child.stdin.end(input && JSON.stringify(input));
    child.stdout.resume();
    const [errors, [code]] = await Promise.all([child.stderr.toArray(), once(child, "exit")]);
    return code === 0 ? "" : `${code}: ${errors.join("")}`;
  }

  /** No controller binds a claim here, and the API treats one that is not bound differently. */
  async function bind(claim: object, namespace: string): Promise<void> {
    const status = { phase: "Bound", capacity: Object(claim).spec.resources.requests };
    const patch = `patch pvc data -n ${namespace} --type=merge`;
    expect(await kubectl(`${patch} -p {"spec":{"volumeName":"disk"}}`)).toBe("");
    expect(await kubectl(`${patch} --subresource=status -p ${JSON.stringify({ status })}`)).toBe(
      "",
    );
  }

  beforeAll(async () => {
    lab = await KubernetesLab.start();
    for (const each of CLASSES) expect(await kubectl("apply", each)).toBe("");
  }, 180_000);
  afterAll(() => lab.stop());

  test.each(CHANGES.map((change, i) => ({ ...change, namespace: `change-${i}` })))(
    "$what, and the refusal is $isRefused",
    async ({ old, next, isRefused, namespace }) => {
      expect(await kubectl(`create namespace ${namespace}`)).toBe("");
      expect(await kubectl(`apply -n ${namespace}`, old)).toBe("");
      if (Object(old).kind === "PersistentVolumeClaim") await bind(old, namespace);
      const error = await kubectl(`apply -n ${namespace} --dry-run=server`, next);
      expect(error).toMatch(isRefused ? /immutable|forbidden|cannot change/i : /^$/);
    },
  );
});

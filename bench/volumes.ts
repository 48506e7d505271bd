import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { longhornNodes, volume } from "../adapters/inventory/kubernetes/testing/longhorn.js";
import { type Item, whole } from "./dump.js";
import { clusterText } from "./plan-drain.js";
import { measureFinding } from "./process.js";
import { print } from "./report.js";

const [NODES, VOLUMES, ROUNDS] = [1_000, 5_000, 3];

const QUESTIONS = ["drain", "capacity --lose host"];

/** The large cluster without any volume, and with a volume of Longhorn, in three replicas, for some of its pods. */
function clusters(): readonly [without: object[], withVolumes: object[]] {
  const text = clusterText(NODES).replace(/"node-(\d+)"/g, (_, id) => `"n${Number(id) + 1}"`);
  const all = (JSON.parse(text).items as Item[]).filter(
    ({ kind }) => !/^PersistentVolume/.test(kind),
  );
  const [without, withVolumes] = [[], []] as [object[], object[]];
  let made = 0;
  for (const item of all) {
    const { volumes, ...spec } = (item.spec ?? {}) as { volumes?: unknown; nodeName?: string };
    const plain = whole({ ...item, spec } as Item);
    without.push(plain);
    if (volumes === undefined || made++ >= VOLUMES) withVolumes.push(plain);
    else {
      const { name, namespace } = item.metadata as { name: string; namespace: string };
      const node = Number(spec.nodeName?.slice(1));
      const replicas = [0, 331, 662].map((step) => ((node + step - 1) % NODES) + 1);
      const objects = JSON.stringify(volume(name, node, replicas));
      withVolumes.push(whole(item), ...JSON.parse(objects.replaceAll('"shop"', `"${namespace}"`)));
    }
  }
  const managers = longhornNodes(NODES).filter(({ kind }) => kind !== "Node");
  return [without, [...withVolumes, ...managers.map((each) => whole(each as unknown as Item))]];
}

/** What the replicas of volumes add to the time of a plan. */
export function benchVolumes(): void {
  console.log(
    `volumes: plans for ${NODES} nodes and 30,000 pods, with ${VOLUMES} volumes of Longhorn and without, in CPU time`,
  );
  using folder = mkdtempDisposableSync(join(tmpdir(), "orrery-volumes-"));
  const files = clusters().map((items, i) => {
    const file = join(folder.path, `${i}.json`);
    // kubectl leaves these out unless it is asked for them.
    const shown = (key: string, value: unknown): unknown =>
      key === "managedFields" ? undefined : value;
    writeFileSync(file, JSON.stringify({ apiVersion: "v1", items, kind: "List" }, shown, 4));
    return file;
  });
  for (const question of QUESTIONS) {
    const rounds = Array.from({ length: ROUNDS }, () =>
      files.map((file) => measureFinding(folder.path, "plan", ...question.split(" "), file)),
    );
    const [without = 0, withVolumes = 0] = files.map((_, i) =>
      Math.min(...rounds.map((round) => round[i]?.seconds ?? 0)),
    );
    print(
      `plan ${question}`,
      `${withVolumes.toFixed(1)} s, and ${without.toFixed(1)} s without: ${(withVolumes / without).toFixed(2)} times`,
    );
    print("  its answer", rounds[0]?.[1]?.out.split("\n")[0]?.slice(0, 100) ?? "");
  }
}

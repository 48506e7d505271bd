import { expect, test } from "vitest";
import { standInCluster } from "../../clients/kubernetes/testing/stand-in.js";
import { longhornNodes, volume } from "../../inventory/kubernetes/testing/longhorn.js";
import { type Item, nodes } from "../../inventory/kubernetes/testing/objects.js";
import { cephCluster, cephPods } from "../../inventory/kubernetes/testing/rook.js";
import { forecastDrain } from "./forecast.js";

/** Why n1 must wait although its drain would end. */
async function waitsOf(items: readonly Item[], away: string[] = []): Promise<readonly string[]> {
  const cluster = standInCluster((plural) =>
    items.filter(({ kind }) => `${kind.toLowerCase()}s` === plural),
  );
  const { isNeeded, reasons } = await forecastDrain(cluster, "n1", away, {});
  return isNeeded ? reasons : [];
}

test("a node waits while Ceph recovers, or may", async () => {
  const osds = [...nodes(3), ...cephPods("osd", [1, 2, 3])];
  expect(await waitsOf([...osds, cephCluster("noout")])).toEqual([]);
  for (const check of ["PG_DEGRADED", "error"])
    expect(await waitsOf([...osds, cephCluster(check)])).toEqual([
      expect.stringContaining(`reports ${check}`),
    ]);
});

test("a node waits for the return of a second replica, even if Longhorn would let it go", async () => {
  const cluster = longhornNodes(3, "always-allow");
  const twice = [...cluster, ...volume("photos", 3, [1, 2])];
  const last = ["it has the last healthy replica of the attached volume shop/photos"];
  expect(await waitsOf(twice)).toEqual([]);
  expect(await waitsOf(twice, ["n2"])).toEqual(last);
  const cordoned = twice.map((item, i) =>
    i === 1 ? { ...item, spec: { unschedulable: true } } : item,
  );
  expect(await waitsOf(cordoned)).toEqual(last);
  expect(await waitsOf([...cluster, ...volume("photos", 3, [1])])).toEqual([]);
});

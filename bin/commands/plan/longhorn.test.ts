import { describe, expect, test } from "vitest";
import {
  longhornNodes,
  user,
  volume,
} from "../../../adapters/inventory/kubernetes/testing/longhorn.js";
import { snapshotOf } from "../../../adapters/twin/steps/forecast.js";
import {
  type NodeDrain,
  type Outlook,
  outlookBeforeCordon,
  outlookText,
  type Snapshot,
} from "../../../core/models/kubernetes/index.js";
import {
  clusterJson,
  restoreCluster,
  storeCluster,
} from "../../../sim/scenario/spec/kubernetes.js";
import { budget, type Item, list, plan, pods } from "./testing/cluster.js";

type Items = (Item | Item[])[];

const run = (words: string, ...items: Items) =>
  plan(words, { "cluster.json": list(...items.flat()) });
const drains = async (words: string, ...items: Items): Promise<NodeDrain[]> =>
  JSON.parse((await run(`drain --json${words}`, ...items)).text).drains;
const verdicts = async (...items: Items) =>
  (await drains("", ...items)).map(({ verdict }) => verdict);
const without = (kinds: string[], items: Items) =>
  items.flat().filter(({ kind }) => !kinds.includes(kind));
const snapshot = (...items: Items) =>
  snapshotOf([{ file: "c.json", content: JSON.stringify(list(...items.flat())) }], "c", {})
    .snapshot as Snapshot;

const THREE = longhornNodes(3);
const NOTES = [...user("notes", 2), ...volume("notes", 2, [1, 2, 3])];
/** Its pod is not on the node of its only replica. */
const PHOTOS = [...user("photos", 2), ...volume("photos", 2, [1])];
const DAEMON = {
  ownerReferences: [{ apiVersion: "apps/v1", kind: "DaemonSet", name: "logs", controller: true }],
};

describe("a drain", () => {
  test("ends if each volume has a healthy replica elsewhere", async () => {
    const { code, text } = await run("drain", THREE, NOTES);
    expect(text).toMatch(/^Passed: all 3 nodes can be drained/);
    expect(text).not.toMatch(/left out|select no pod/);
    expect(code).toBe(0);
  });

  test("hangs on the only replica, and names its claim", async () => {
    const { code, text } = await run("drain", THREE, NOTES, PHOTOS);
    expect(text).toMatch(
      /^Failed \(ends\): 1 of 3 nodes cannot be drained.*\n {2}Volume shop\/photos blocks n1\n/,
    );
    expect(text).toContain("no other open node has a healthy replica of shop/photos");
    expect(code).toBe(1);
  });

  test("is not made green by --released", async () => {
    const [drain] = await drains(" --node n1 --released longhorn-system/*", THREE, PHOTOS);
    expect(drain?.verdict).toBe("blocked");
  });

  test("of all nodes with a volume's replicas at once hangs", async () => {
    const items = [THREE, user("db", 3), volume("db", 3, [1, 2])];
    expect(await verdicts(...items)).toEqual(["drains", "drains", "drains"]);
    expect((await drains(" --together --node n1,n2", ...items))[0]?.verdict).toBe("blocked");
  });

  test("needs the uncordon of the node with the other replica", async () => {
    const cordoned = THREE.map((each) =>
      each === THREE[1] ? { ...each, spec: { unschedulable: true } } : each,
    );
    const [drain] = await drains(" --node n1", cordoned, user("db", 3), volume("db", 3, [1, 2]));
    expect(drain?.remedy?.commands).toEqual([["uncordon", "node/n2"]]);
  });

  test("hangs on a volume of a pod that it leaves, unless the volume is shared", async () => {
    const logs = user("logs", 1, DAEMON);
    const [drain] = await drains("", THREE, logs, volume("logs", 1, [1, 2, 3]));
    expect(drain?.blockers).toMatchObject([{ cause: "volume-attached", user: "shop/logs-0" }]);
    const shared = volume("logs", 2, [1, 2, 3], { accessMode: "rwx" });
    expect(await verdicts(THREE, logs, shared)).toEqual(["drains", "drains", "drains"]);
  });

  test("blames only the pod that its own budget keeps", async () => {
    const [drain] = await drains(" --node n2", THREE, NOTES, budget("notes", { minAvailable: 1 }));
    expect(drain?.blockers.map(({ pod }) => pod)).toEqual(["shop/notes-0"]);
  });

  test("is unknown while a volume is attached without a pod", async () => {
    expect(await verdicts(THREE, volume("backup", 2, [1, 2]))).toEqual([
      "drains",
      "unknown",
      "drains",
    ]);
  });

  test.each([
    ["stays on another node", "blocked", [user("db", 2), volume("db", 2, [1])]],
    ["moves", "unknown", [user("db", 1), volume("db", 1, [1])]],
    [
      "has no other place",
      "drains",
      [user("db", 1, {}, { nodeSelector: { disk: "fast" } }), volume("db", 1, [1])],
    ],
    ["does not exist", "drains", [volume("db", 0, [[1, "stopped"]])]],
  ])(
    "with allow-if-replica-is-stopped, if the pod of the only replica %s, gets %s",
    async (_, verdict, items) => {
      expect((await verdicts(longhornNodes(3, "allow-if-replica-is-stopped"), ...items))[0]).toBe(
        verdict,
      );
    },
  );

  test("with always-allow interrupts the pod of the only replica on another node", async () => {
    const [drain] = await drains("", longhornNodes(3, "always-allow"), PHOTOS);
    expect(drain).toMatchObject({ verdict: "drains", interrupted: ["Deployment shop/photos"] });
  });

  test("is unknown if Longhorn first moves replicas, unless the user knows better", async () => {
    const items = [longhornNodes(3, "block-for-eviction"), user("db", 1), volume("db", 1, [1, 2])];
    expect(await verdicts(...items)).toEqual(["unknown", "unknown", "drains"]);
    expect((await run("drain --released longhorn-system/*", ...items)).code).toBe(0);
  });

  test.each([
    [
      ["Replica", "Volume", "Setting"],
      "add replicas.longhorn.io,volumes.longhorn.io,settings.longhorn.io",
    ],
    [["Replica"], "add replicas.longhorn.io"],
    [["Replica", "Volume", "PersistentVolume"], "add replicas.longhorn.io"],
    [["Setting"], "add settings.longhorn.io"],
  ])("without %s is unknown, and names the kinds", async (kinds, advice) => {
    const all = await drains("", without(kinds, [THREE, NOTES]));
    expect(all.map(({ verdict }) => verdict)).toEqual(["unknown", "unknown", "unknown"]);
    expect(all[0]?.doubts[0]).toContain(advice);
  });

  test("ends where Longhorn has no volume yet", async () => {
    expect(await verdicts(THREE, pods("web", [1, 2]))).toEqual(["drains", "drains", "drains"]);
  });

  test("takes no Replica of another group for Longhorn's", async () => {
    const foreign = volume("photos", 2, [2]).map((each) => ({
      ...each,
      apiVersion: "example.com/v1",
    }));
    const stranger = { ...foreign.at(-1), kind: "Replica", metadata: { name: "other" } };
    expect((await verdicts(THREE, PHOTOS, stranger))[0]).toBe("blocked");
  });
});

describe("the next node", () => {
  const outlooks = (...items: Items) =>
    ["n1", "n2", "n3"].map((node) => outlookBeforeCordon(snapshot(THREE, ...items), node, []));

  test.each(["building", "failed"] as const)("waits while a replica is %s", async (state) => {
    const items = [user("db", 3), volume("db", 3, [[1, state], 2, 3])];
    const [target, source] = outlooks(...items) as [Outlook, Outlook];
    expect(target.verdict).toBe("drains");
    expect(source.isNeeded).toBe(true);
    expect(outlookText(source)).toBe(
      "the volume shop/db needs this replica to rebuild the one on n1",
    );
    const { code, text } = await run("drain", THREE, ...items);
    expect(text).toMatch(/^Failed \(spare\): n2, n3 must wait: the volume shop\/db/);
    expect(code).toBe(1);
  });

  test.each([
    [
      "wants more replicas than there are nodes",
      [user("db", 3), volume("db", 3, [1, 2, 3, [0, "building"]])],
    ],
    [
      "is detached",
      [
        volume("db", 0, [
          [1, "failed"],
          [2, "stopped"],
          [3, "stopped"],
        ]),
      ],
    ],
  ])("does not wait for a volume that %s", (_, items) => {
    expect(outlooks(...items).map(({ verdict }) => verdict)).toEqual([
      "drains",
      "drains",
      "drains",
    ]);
  });
});

describe("capacity", () => {
  const LOSE = "capacity --lose host --require stays-down=0";

  test("loses a workload with the node of its only replica", async () => {
    const { code, text } = await run(LOSE, THREE, NOTES, PHOTOS);
    expect(text).toContain(
      "n1: Deployment shop/photos stays down: its volume has no healthy replica left",
    );
    expect(text).toContain("stays-down=0: BROKEN: 1 workload stays down if host n1 fails");
    expect(code).toBe(1);
  });

  test("counts no failed replica, and names a lost volume without a pod", async () => {
    const { text } = await run(
      LOSE,
      THREE,
      volume("old", 0, [
        [1, "stopped"],
        [2, "failed"],
      ]),
      pods("web", [1, 2]),
    );
    expect(text.split("\n")[0]).toBe(
      "Failed (volumes): no, the volume shop/old loses its last replica",
    );
  });

  test("holds with replicas elsewhere, and needs a host for each", async () => {
    const { code } = await run(LOSE, THREE, NOTES);
    expect((await run("capacity", THREE, NOTES)).text).toContain(
      "3 of 3 hosts are enough for the pods; at least 3 are needed for the replicas of shop/notes",
    );
    expect(code).toBe(0);
  });

  test("keeps the host of each only replica", async () => {
    const { text } = await run("capacity", THREE, PHOTOS, user("db", 2), volume("db", 2, [3]));
    expect(text).toMatch(/^2 of 3 hosts are enough/m);
  });

  test("without a host stops the pod of its only replica, and rebuilds the other volumes", async () => {
    const { code, text } = await run("capacity --without n1 --require stays-down=0", THREE, PHOTOS);
    expect(text).toMatch(
      /^Without n1: Deployment shop\/photos stays down; the volume shop\/photos loses/m,
    );
    expect(code).toBe(1);
    const twice = [
      user("db", 2),
      volume("db", 2, [1, 2]),
      volume("logs", 0, [
        [2, "stopped"],
        [3, "stopped"],
      ]),
    ];
    expect((await run(`${LOSE} --without n1`, THREE, ...twice)).code).toBe(0);
  });

  const IN_ZONE = { labels: { "topology.kubernetes.io/zone": "a" } };
  test.each([
    ["mirror.example.com", {}, "UNKNOWN: the volume shop/photos: only mirror.example.com knows"],
    ["mirror.example.com", IN_ZONE, "holds"],
    ["rook-ceph.rbd.csi.ceph.com", {}, "holds"],
    ["nfs.csi.k8s.io", {}, "holds"],
  ])("with a volume of %s and %j is %s", async (driver, metadata, result) => {
    const spec = { csi: { driver, volumeHandle: "photos" } };
    const own = { kind: "PersistentVolume", metadata: { name: "pvc-photos", ...metadata }, spec };
    const rest = without(["PersistentVolume", "Replica", "Volume"], [THREE, PHOTOS]);
    expect((await run(LOSE, rest, own)).text).toContain(`stays-down=0: ${result}`);
  });

  test.each(["driver.longhorn.io", "io.openebs.csi-mayastor"])(
    "is unknown without the replicas of %s",
    async (driver) => {
      const text = JSON.stringify(without(["Replica", "Volume"], [THREE, PHOTOS])).replace(
        "driver.longhorn.io",
        driver,
      );
      for (const words of [LOSE, "capacity --without n1 --require stays-down=0"])
        expect((await run(words, JSON.parse(text))).text).toMatch(
          /stays-down=0: UNKNOWN: the volume shop\/photos/,
        );
    },
  );
});

describe("a rollout", () => {
  test("ends with replicas on several nodes, and hangs on an only replica", async () => {
    expect((await run("rollout --seeds 3 --workers 1 --require done=1d", THREE, NOTES)).code).toBe(
      0,
    );
    const { text } = await run("rollout --seeds 3 --workers 1", THREE, NOTES, PHOTOS);
    expect(text).toMatch(/^Failed \(ends\): the rollout hangs on n1: .*shop\/photos/s);
  });

  test("does not hang on a replica whose twin is being built", async () => {
    const items = [THREE, user("db", 3), volume("db", 3, [1, [2, "building"]])];
    const { code, text } = await run("rollout --seeds 3 --workers 1 --require done=1d", ...items);
    expect(text).toContain("Longhorn's rebuilds take no time in this plan");
    expect(code).toBe(0);
  });

  test("starts a pod again when its only replica is back", async () => {
    const items = [
      longhornNodes(3, "always-allow"),
      PHOTOS,
      budget("photos", { maxUnavailable: 1 }),
    ];
    const { text } = await run(
      "rollout --seeds 3 --workers 1 --require done=1d --require outages=0",
      ...items,
    );
    expect(text).toMatch(/done within 24 h: holds/);
    expect(text).toContain("Deployment shop/photos");
  });

  test("is stored with its replicas", () => {
    const stored = storeCluster(snapshot(THREE, PHOTOS));
    const again = restoreCluster(clusterJson.parse(JSON.parse(JSON.stringify(stored))));
    expect(outlookText(outlookBeforeCordon(again, "n1", []))).toContain("shop/photos");
  });
});

import { expect, test, vi } from "vitest";
import { nodeWithId, type ServedCluster, withIds } from "./cluster.js";
import { NodeLooks } from "./looks.js";

// A pair from the tests of poseidon/fleetlock.
const [machineId, ZINCATI] = [
  "1c09ca98649c4c7abc779cd04c96812e",
  "978a225b3d7b40e9acd7ce9b62f68444",
];
const node = { name: "a", machineId, bootId: "", isReady: true, isCordoned: false };

test("a node is found by its machine ID or Zincati's id, but not by its name or among clones", () => {
  expect([machineId, ZINCATI, "a"].map((id) => nodeWithId(id, [node]).node)).toEqual([
    node,
    node,
    null,
  ]);
  expect(nodeWithId(ZINCATI, [node, { ...node, name: "b" }])).toEqual({
    node: null,
    error: "the nodes a and b have the same machine ID",
  });
});

test("clones are not watched", () => {
  expect(withIds([node])[0]?.ids).toEqual([machineId, ZINCATI]);
  expect(withIds([node, { ...node, name: "b" }]).flatMap(({ ids }) => ids)).toEqual([]);
});

function clusterOf(list: ServedCluster["list"]) {
  const sight = { node, error: "", pods: [] };
  const perform = vi.fn(async () => ({ kind: "node-looked", host: "a", sight }) as const);
  const looks = new NodeLooks({
    list,
    listResidents: async () => [],
    perform,
    timeout: 0,
    readyTimeout: 0,
    skipped: [],
  });
  const see = (id: string) =>
    looks.answer(id, {
      needed: () => ({ kind: "look", withPods: true, forecast: { away: [] } }),
      decide: async (seen) => seen?.sight,
    });
  return { perform, see };
}

test("many requests cause one listing, and one forecast for each node", async () => {
  const list = vi.fn(async () => [node]);
  const { perform, see } = clusterOf(list);
  await Promise.all([ZINCATI, machineId, "x", "y", ZINCATI].map(see));
  expect([list.mock.calls.length, perform.mock.calls.length]).toEqual([1, 1]);
});

test("a listing that fails is an error, and no proof that the host is no node", async () => {
  const { see } = clusterOf(() => Promise.reject(new Error("refused")));
  expect(await see(ZINCATI)).toMatchObject({ node: null, error: "refused" });
});

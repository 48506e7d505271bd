import * as fc from "fast-check";
import { expect, test } from "vitest";
import { directoryNode, fileNode, listNode, PARKED, type V2TreeNode } from "./tree.js";

test("sorted listings are ordered by key, whatever the number and order of the children", async () => {
  // Small and large directories are sorted by different means; both lie around sixteen children.
  const names = fc.uniqueArray(fc.stringMatching(/^[-a-z0-9.@A]{1,3}$/), { maxLength: 40 });
  await fc.assert(
    fc.property(names, (list) => {
      const directory = directoryNode("/d", 1);
      for (const name of list) directory.children?.set(name, fileNode(`/d/${name}`, name, 2));
      const listed = listNode(directory, true, true, 0).nodes ?? [];
      const sorted = list.map((name) => `/d/${name}`).sort();
      expect(listed.map(({ key }) => key)).toEqual(sorted);
    }),
  );
});

test("a directory shows its own expiration together with its children", () => {
  const directory = directoryNode("/d", 1);
  directory.children?.set("a", fileNode("/d/a", "1", 2));
  const a = { key: "/d/a", value: "1", modifiedIndex: 2, createdIndex: 2 };
  const plain = { key: "/d", dir: true, modifiedIndex: 1, createdIndex: 1, nodes: [a] };
  expect(listNode(directory, false, true, 0)).toEqual(plain);
  directory.expiresAt = 5_000_000;
  const dying = { ...plain, expiration: 5_000_000, ttl: 4 };
  expect(listNode(directory, false, true, 1_500_000)).toEqual(dying);
});

test("a large directory is listed as a copy of it is, whatever has changed since its last listing", async () => {
  const name = fc.nat(90).map((i) => (i % 30 === 0 ? `_${i}` : `m${i}`));
  const step = fc.tuple(name, fc.constantFrom("delete", "set", "add", "ttl", "park", "expire"));
  await fc.assert(
    fc.property(fc.array(step, { minLength: 20, maxLength: 60 }), (steps) => {
      const directory = directoryNode("/d", 1);
      const children = directory.children as Map<string, V2TreeNode>;
      const machine = (id: string): V2TreeNode => {
        const child = children.get(id) ?? directoryNode(`/d/${id}`, 1);
        if (!children.has(id)) child.children?.set("a", fileNode(`/d/${id}/a`, "", 1));
        return children.set(id, child).get(id) as V2TreeNode;
      };
      for (let i = 70; i > 0; i--) machine(`m${i}`);
      steps.forEach(([id, change], now) => {
        const child = machine(id);
        const key = child.children?.get("a") as V2TreeNode;
        if (change === "delete") children.delete(id);
        else if (change === "set") key.shown = { ...key.shown, value: String(now) };
        else if (change === "add") child.children?.set("b", fileNode(`/d/${id}/b`, "", now));
        else (change === "expire" ? child : key).expiresAt = change === "park" ? PARKED : 90e6;
        const copy = listNode(structuredClone(directory), true, false, now * 1e6);
        const sorted = copy.nodes?.toSorted((a, b) => (a.key < b.key ? -1 : 1));
        expect(listNode(directory, true, true, now * 1e6)).toEqual({ ...copy, nodes: sorted });
      });
    }),
    { numRuns: 10 },
  );
});

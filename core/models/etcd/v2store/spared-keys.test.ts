import { expect, test } from "vitest";
import { createExpiry, firstToExpire, setDeadline, spareKeys } from "./expiry.js";
import { directoryNode, fileNode, PARKED } from "./tree.js";

const ASLEEP = new Map([["/a", { ttl: 10, until: null }]]);

/** A store whose only key was due while its host slept. */
function parked() {
  const [expiry, root, key] = [createExpiry(), directoryNode("/", 0), fileNode("/a", "", 1)];
  root.children?.set("a", key);
  setDeadline(expiry, key, 5);
  for (const cutoff of [6, 100]) spareKeys(expiry, root, cutoff, ASLEEP);
  expect(key.expiresAt).toBe(PARKED);
  return { expiry, root, key };
}

test.each([
  ["its host has woken", new Map([["/a", { ttl: 10, until: 210 }]]), 210],
  ["nobody spares it any more", undefined, 200],
])("a parked key expires again when %s, also in a copied state", (_, spared, deadline) => {
  for (const { expiry, key, root } of [parked(), structuredClone(parked())]) {
    spareKeys(expiry, root, 200, spared);
    expect(firstToExpire(expiry, root, deadline - 1)).toBeNull();
    expect(firstToExpire(expiry, root, deadline)).toBe(key);
  }
});

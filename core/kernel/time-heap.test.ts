import * as fc from "fast-check";
import { expect, test } from "vitest";
import { TimeHeap } from "./time-heap.js";

test("events leave by time and then by key, also beyond the first capacity", async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(5), fc.nat(50)), { size: "medium" }), (events) => {
      const heap = new TimeHeap(1);
      for (const [time, key] of events) heap.push(time, key);
      const left: number[][] = [];
      for (; !heap.isEmpty; heap.pop()) left.push([heap.time, heap.key]);
      expect(left).toEqual(events.toSorted((a, b) => a[0] - b[0] || a[1] - b[1]));
      expect(heap.time).toBe(Number.POSITIVE_INFINITY);
    }),
  );
});

import { expect, test } from "vitest";
import type { TraceNote } from "../../../../core/view/index.js";
import { failedReadIn, foldedRows, foldLabel } from "./lanes.js";

/** Each request follows from the reply before it. The first one has the followed value. */
function exchanges(...pairs: readonly (readonly [request: string, reply: string])[]): TraceNote[] {
  return pairs.flat().map((text, id) => ({
    id,
    at: id,
    arrivedAt: id,
    kind: "message",
    text,
    ...(id % 2 === 0 ? { host: "client", peer: "db" } : { host: "db", peer: "client" }),
    ...(id > 0 && { cause: id - 1 }),
    ...(id < 2 && { value: id === 0 ? "carries" : "answers" }),
  }));
}

const notes = exchanges(
  ...[1, 2, 3].map((n) => [`PUT /kq00000${n} vq00000${n}`, "204"] as const),
  ...[1, 2, 3].map((n) => [`GET /kq00000${n}`, "404"] as const),
);

test("the lost write and its failed read have rows of their own, and folded rows say that they differ", () => {
  expect(foldedRows(notes, []).map((row) => foldLabel(row) + row.note.text)).toEqual([
    "PUT /kq000001 vq000001",
    "204",
    "2 similar requests: PUT /kq000002 vq000002",
    "2 similar replies: 204",
    "GET /kq000001",
    "404",
    "2 similar requests: GET /kq000002",
    "2 similar replies: 404",
  ]);
});

test("a trace that ends before the read has no failed read", () => {
  expect(failedReadIn(notes.slice(0, 6))).toEqual([]);
});

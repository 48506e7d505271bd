import { expect, test } from "vitest";
import { RAFT_DETAILS, raftDetailOf } from "./violation-details.js";

// Catches a wording that takes the detail of another one for its own.
test("each detail is read back by the wording that wrote it", () => {
  const parts = { term: "7", index: "40", last: "39", entryTerm: "5", otherTerm: "6" };
  for (const { read, write } of Object.values(RAFT_DETAILS)) {
    const found = raftDetailOf(write(parts));
    expect(found).toEqual(read(write(parts)));
    expect(parts).toMatchObject(found);
  }
  expect(raftDetailOf("the member is in term 4, in which nobody has campaigned")).toEqual({});
});

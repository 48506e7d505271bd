import { expect, test } from "vitest";
import { inProcess } from "../../testing/in-process.js";

test.each([
  ["keys", /^ {2}duration +Simulated length/m],
  ["keys hosts.os", /^ {2}family .* Values: coreos, .*Default: coreos/ms],
  ["keys probe.every", /^ {2}every +Time between two writes. Default: 250ms\n$/],
  ["faults", /^ {2}crash +Power loss/m],
  ["faults crash", /^ {2}lose_disk /m],
  ["actions publish", /^ {2}version +Release to publish/m],
  ["invariants driver", /^ {2}driver-quorum /m],
  ["facts raft.became-l", /^ {2}raft.became-leader +A member became leader\n$/],
])("list %s", async (words, row) => {
  expect(await inProcess("list", ...words.split(" "))).toMatchObject({
    code: 0,
    out: expect.stringMatching(row),
  });
});

test("an unknown key is invalid input", async () => {
  const { code, err } = await inProcess("list", "keys", "hosts.dsk");
  expect([code, err]).toEqual([2, expect.stringContaining("has no hosts.dsk")]);
});

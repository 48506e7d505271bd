import { expect, test } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { simulated } from "./testing/sequences.js";

const { at } = scratch();

// An image shows these seldom. Most need a race with the kernel's writeback, and so a busy machine.
test.each([
  ["ext4", "overwrite a 6000, rename a d/c", "a=20A b=5000b d/c=20c"],
  [
    "ext4",
    "write a 6000, overwrite a 3000, fsync ., overwrite a 3000",
    "a=3000B3000A b=5000b d/c=20c",
  ],
  [
    "ext4",
    "write a 3000, overwrite b 6000, truncate a 6000, fdatasync d, rename d/c b, fsync new",
    "a=6000_ b=5000b1000_ d/c=20c",
  ],
  ["ext4", "write a 6000, rename a b, fsync .", "b=6000_ d/c=20c"],
  ["ext4", "overwrite b 6000, fsync d, dsync b 0", "a=20a b=10C4086A904b1000_ d/c=20c"],
  ["ext4", "append a 3000, fsync d, write new 10, msync a 0", "a=10D10a3000A b=5000b d/c=20c"],
  ["ext4", "overwrite a 6000, rename a b, write b 3000", "a=20A b=5000b d/c=20c"],
  [
    "ext4",
    "append a 6000, fsync ., rename a b, overwrite b 3000, truncate b 3000",
    "a=20a4076A b=5000b d/c=20c",
  ],
  [
    "ext4",
    "overwrite a 10, race a 4096, race a 0, store a 4096",
    "a=10C10a4076_10B b=5000b d/c=20c",
  ],
  ["ext4", "write a 6000, fsync b, write b 6000, fdatasync a", "a=6000A b=5000b d/c=20c"],
  ["ext4", "race a 4096, msync a 0", "a=10B10a b=5000b d/c=20c"],
  ["ext4", "overwrite a 10, dsync a 4096, write a 10", "a=10A10a4076_10B b=5000b d/c=20c"],
  ["xfs", "write a 3000, overwrite a 3000, dsync a 4096", "a=3000A1096_10C b=5000b d/c=20c"],
  ["xfs", "truncate b 3000, race b 0, truncate b 10", "a=20a b=10B2990b d/c=20c"],
  ["xfs", "race a 0, race a 0, truncate a 10", "a=10B10a b=5000b d/c=20c"],
  ["xfs", "rename a b, overwrite b 10, dsync b 4096", "b=20a4076_10C d/c=20c"],
  ["xfs", "overwrite b 6000, truncate b 6000, write b 10", "a=20a b=4096b904A d/c=20c"],
  ["xfs", "write b 10, append d/new 10, fsync b", "a=20a b=10A d/c=20c"],
  [
    "xfs",
    "write new 3000, write b 6000, fdatasync new, write new 10, dsync b 0",
    "a=20a b=10E5990B new=3000A d/c=20c",
  ],
] as const)("on %s, the model can give what %s has left", (type, text, outcome) => {
  const possible = Array.from({ length: 300 }, (_, seed) =>
    simulated(at("files"), type, text.split(", "), seed),
  );
  expect(new Set(possible)).toContain(outcome);
});

import { expect, test } from "vitest";
import { parseStatus } from "./read.js";
import { lookAt, prints } from "./testing/mock-host.js";

const statusWith = (busctl: string) =>
  parseStatus("h1", lookAt({ files: { "run/systemd/inhibit/1": "" }, programs: { busctl } }));

test("only locks that block a shutdown count", () => {
  const locks = [
    '"shutdown" "kubelet" "pods" "delay" 0 7',
    '"sleep" "shutdown" "film" "block" 0 8',
    String.raw`"shutdown:sleep" "backup" "the \"big\" one" "block" 0 9`,
    '"shutdown" "APT" "upgrade" "block-weak" 0 10',
  ];
  expect(statusWith(prints(`a(ssssuu) 4 ${locks.join(" ")}`))?.inhibitors).toEqual([
    "APT (upgrade)",
    'backup (the "big" one)',
  ]);
});

test("locks that can't be listed are unknown, and block", () => {
  expect(statusWith("echo no bus; exit 1")).toMatchObject({
    unread: { inhibitors: "no bus" },
    inhibitors: { length: 1 },
  });
});

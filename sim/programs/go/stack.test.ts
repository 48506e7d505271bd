import { expect, test } from "vitest";
import { siteIn } from "./stack.js";
import { waitLines, waitsIn } from "./waits.js";

const PROGRAM = { main: "example.com/shop/cmd/worker", modules: ["example.com/shop"] };
const BOLT = "go.etcd.io/bbolt@v1.4.0/db.go:5";

test.each([
  [["os/file.go:1", BOLT, "example.com/shop/cmd/worker/main.go:9 +0x2"], "main.go:9"],
  [["example.com/shop/store/sync_linux_.go:3"], "../../store/sync_linux.go:3"],
  [["./main.go:4"], "main.go:4"],
  [["os/file.go:1", BOLT, "example.com/shop/api@v1.0.0/api.go:2"], BOLT],
  [["net/http/transport.go:1"], ""],
])("the place of %j is %j", (lines, place) => {
  expect(siteIn(lines.map((line) => `f()\n\t${line}\n`).join(""), PROGRAM).place).toBe(place);
});

test("equal waits are grouped, and those for a lock come first", () => {
  const wait = (reason: string) =>
    `goroutine 1 [${reason}, 1 minutes]:\nf()\n\t${BOLT}\ng()\n\t./main.go:4\ncreated by h\n\t./main.go:9`;
  expect(
    waitLines(waitsIn(["select", "select", "sync.Mutex.Lock"].map(wait).join("\n\n"), PROGRAM)),
  ).toEqual([
    "1 goroutine in sync.Mutex.Lock at bbolt/db.go:5 < main.go:4",
    "2 goroutines in select at bbolt/db.go:5 < main.go:4",
  ]);
});

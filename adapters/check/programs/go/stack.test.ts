import { expect, test } from "vitest";
import { placeIn } from "./stack.js";

const PROGRAM = { main: "example.com/shop/cmd/worker", modules: ["example.com/shop"] };
const BOLT = "go.etcd.io/bbolt@v1.4.0/db.go:5";

test.each([
  [["os/file.go:1", BOLT, "example.com/shop/cmd/worker/main.go:9 +0x2"], "main.go:9"],
  [["example.com/shop/store/sync_linux_.go:3"], "../../store/sync_linux.go:3"],
  [["./main.go:4"], "main.go:4"],
  [["os/file.go:1", BOLT, "example.com/shop/api@v1.0.0/api.go:2"], BOLT],
  [["net/http/transport.go:1"], ""],
])("the place of %j is %j", (lines, place) => {
  expect(placeIn(lines.map((line) => `f()\n\t${line}\n`).join(""), PROGRAM)).toBe(place);
});

import { describe, expect, test } from "vitest";
import { scratch } from "../../../../bin/testing/program.js";
import { sampled } from "../../../../core/kernel/testing/sample.js";
import { whyNot } from "../../../../property-tests/live/needs.js";
import { build, siteOfFirst } from "./testing/stack.js";

const { folder } = scratch();
/** Go inlines both `os.Create` and `log.Open`. */
const FILES = {
  "go.mod": "module app\ngo 1.18",
  "log/log.go": `package log
    import "os"
    func Open() { os.Create("data") }`,
  "main.go": `package main
    import "app/log"
    func main() {
      log.Open()
    }`,
};

describe.skipIf(whyNot("go") ?? whyNot("cc"))("an executable of Go has its own lines", () => {
  test.each(
    sampled([
      "",
      "-trimpath -ldflags=-s",
      "-buildmode=pie -ldflags=-s",
      "-buildmode=pie -ldflags='-s -linkmode=external'",
    ]),
  )("go build %s", async (options) => {
    build(folder, FILES, `go build -o app ${options}`);
    expect(await siteOfFirst("* data", folder, "sh -c ./app")).toEqual({
      place: "log/log.go:3",
      frames: ["log/log.go:3", "main.go:4"],
    });
  });
});

import { execFileSync } from "node:child_process";
import { describe, expect, test } from "vitest";
import { orrery, scratch } from "../../../bin/testing/program.js";
import { whyNot } from "../../../property-tests/live/needs.js";

const { folder, at, file } = scratch();
const run = async (wait: string, ...words: string[]) => {
  const procfile = file("Procfile", `app: ./spinner ${wait}`);
  const { code, out, err } = await orrery(
    "run",
    "--procfile",
    procfile,
    "--native",
    "app",
    "--faults",
    "none",
    "--overwrite",
    "--out",
    at("run.orlog"),
    ...words,
  );
  return { code, text: out + err, hash: /log hash +(\w+)/.exec(out)?.[1] };
};

describe.skipIf(whyNot("go"))("a select that spins until a timer fires", () => {
  test("is found, ends, and repeats; one that never ends blames nobody", async () => {
    file(
      "main.go",
      `package main
      import ("os"; "time")
      func main() {
        wait, _ := time.ParseDuration(os.Args[1])
        closed, done := make(chan int), make(chan int)
        close(closed)
        time.AfterFunc(wait, func() { close(done) })
        for turns := 0; ; turns++ {
          select {
          case <-closed:
          case <-done:
            println("done after", turns)
            time.Sleep(time.Hour)
          }
        }
      }`,
    );
    execFileSync("go", ["build", "-o", "spinner", "main.go"], { cwd: folder });
    const first = await run("1s");
    expect(first).toMatchObject({ code: 0, hash: expect.any(String) });
    expect((await orrery("log", at("run.orlog"))).out).toMatch(/done after \d+/);
    const option = /--spin-at \S+/.exec(first.text)?.[0].split(" ") ?? ["no option"];
    expect((await run("1s", ...option)).hash).toBe(first.hash);
    expect((await orrery("verify", at("run.orlog"), "--plugin", at("spinner"))).code).toBe(0);
    expect((await run("1h", ...option)).text).toMatch(
      /Could not tell.*20 simulated seconds.*main.go/,
    );
  });
});

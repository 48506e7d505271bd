import { writeFileSync } from "node:fs";
import { beforeAll, describe, expect, test } from "vitest";
import { orrery, scratch } from "../../../bin/testing/program.js";
import { cluster } from "../../../check/cluster/index.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { compile } from "./testing/run.js";

const { folder, at } = scratch();

function outcomeOf(command: string): Promise<string> {
  writeFileSync(at("Procfile"), `app: ${command}`);
  const plan = [{ at: "7s", for: "8s", kind: "disk-error", host: "app" }];
  return cluster({ etcd: false, duration: "18s", faults: { plan } })
    .procfile(at("Procfile"))
    .check({ seed: 1, faults: "0" })
    .then(
      () => "passed",
      ({ message }) => message,
    );
}

describe.skipIf(whyNot("cc"))("a native line", () => {
  beforeAll(() => void compile("crashes", folder));

  test.each([
    ["./crashes asserts", /app crashed with SIGABRT: .*Assertion `count == 0' failed/],
    ["sh -c './crashes asserts; sleep 99'", /app crashed with SIGABRT in crashes: .*Assertion/],
    ["./crashes worker", /app crashed with SIGSEGV; its last line was "ready"/],
    ["./crashes reports", /app crashed with SIGSEGV/],
    ["./crashes exits", /app crashed with SIGABRT/],
    ["./crashes stumbles", /app crashed with SIGSEGV/],
  ])("%s has crashed", async (command, report) => {
    expect(await outcomeOf(command)).toMatch(report);
  });

  test.each(["handles", "jumps", "watchdog", "gives-up"])("that %s has not", async (mode) => {
    expect(await outcomeOf(`./crashes ${mode}`)).toBe("passed");
  });

  test("may crash in an executable that the command excuses", async () => {
    writeFileSync(at("Procfile"), "app: sh -c './crashes asserts; sleep 99'");
    const run = ["run", "--procfile", at("Procfile"), "--faults", "none"];
    expect((await orrery(...run)).code).toBe(1);
    expect((await orrery(...run, "--allow-untested", "crashes")).code).toBe(0);
  });
});

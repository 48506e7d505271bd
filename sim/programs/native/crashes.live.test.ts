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
    expect((await orrery(...run, "--accept", "crashes")).code).toBe(0);
  });
});

describe.skipIf(whyNot("cc") || whyNot("python3"))("an AssertionError in a native line", () => {
  const PYTHON = `import sys, threading, time, traceback
def sell():
    assert False, "oversold"
if sys.argv[1] == "uncaught":
    sell()
elif sys.argv[1] == "thread":
    threading.Thread(target=sell).start()
else:
    try:
        sell()
    except AssertionError:
        traceback.print_exc()
print("say up", flush=True)
time.sleep(99)
`;
  const NODE = `import assert from "node:assert";
try {
  assert(false, "oversold");
} catch (error) {
  if (process.argv[2] === "uncaught") throw error;
  console.error(error);
}
console.log("say up");
setTimeout(() => {}, 99_000);
`;

  beforeAll(() => {
    writeFileSync(at("seats.py"), PYTHON);
    writeFileSync(at("seats.mjs"), NODE);
  });

  test.each([
    ["/usr/bin/python3 seats.py uncaught", /failed an assertion: .*oversold \(seats\.py:3\)/],
    ["/usr/bin/python3 seats.py thread", /failed an assertion: .*oversold \(seats\.py:3\)/],
    ["/usr/bin/python3 seats.py logged", /^passed$/],
    [`sh -c '${process.execPath} seats.mjs uncaught; sleep 99'`, /failed an assertion: .*oversold/],
    [`sh -c '${process.execPath} seats.mjs logged; sleep 99'`, /^passed$/],
  ])("%s gives %s", async (command, outcome) => {
    expect(await outcomeOf(command)).toMatch(outcome);
  });
});

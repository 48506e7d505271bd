import { spawnSync } from "node:child_process";
import { mkdtempDisposableSync, readdirSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";

test.each(["SIGINT", "SIGTERM"])(
  "%s during a write ends the program, and leaves no partial file",
  (signal) => {
    using folder = mkdtempDisposableSync(join(tmpdir(), "orrery-output-"));
    const path = join(folder.path, "out");
    const script = `
    import { writeFiles } from ${JSON.stringify(new URL("file.ts", import.meta.url))};
    function content(write) {
      write("first ");
      process.kill(process.pid, "${signal}");
      write("second");
      return null;
    }
    writeFiles([{ path: ${JSON.stringify(path)}, kind: "file", content }]);`;
    const ended = spawnSync(process.execPath, [
      "--import",
      "tsx",
      "--input-type=module",
      "-e",
      script,
    ]);
    expect([ended.signal, readdirSync(folder.path)]).toEqual([signal, ["out"]]);
    expect(readFileSync(path, "utf8")).toBe("first second");
  },
  60_000,
);

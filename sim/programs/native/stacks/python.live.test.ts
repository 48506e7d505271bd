import { spawnSync } from "node:child_process";
import { describe, expect, test } from "vitest";
import { scratch } from "../../../../bin/testing/program.js";
import { whyNot } from "../../../../property-tests/live/needs.js";
import { build, siteOfFirst } from "./testing/stack.js";

const { folder } = scratch();
const ofPath = spawnSync("python3", ["-c", "import sys; print(sys.executable, end='')"]).stdout;
/** Debian's, and the default one. To test the layouts of more versions, list their executables in this variable. */
const PYTHONS = process.env.ORRERY_TEST_PYTHONS?.split(" ") ?? [
  ...new Set(["/usr/bin/python3", ofPath?.toString() || "/usr/bin/python3"]),
];
const FILES = {
  "site-packages/store/disk/files.py": `import pathlib
def save(name): pathlib.Path(name).write_text("x")`,
  "shop/καλάθι.py": `from store.disk import files
async def keep():${"\n".repeat(300)}    files.save(
        "data")`,
  "app.py": `import asyncio, sys, threading, time
sys.path.append(sys.path[0] + "/site-packages")
from shop.καλάθι import keep
threading.Thread(target=lambda: time.sleep(1) or asyncio.run(keep())).start()
threading.Thread(target=lambda: time.sleep(2)).start()
time.sleep(2)`,
  "table.py": `import sqlite3
sqlite3.connect("data").execute("create table t (v)")`,
};

describe.skipIf(whyNot("python3")).each(PYTHONS)("%s", (python) => {
  test("the stack is that of the calling thread, and the place is outside of packages", async () => {
    build(folder, FILES);
    expect(await siteOfFirst("write data", folder, `${python} app.py`)).toEqual({
      place: "shop/καλάθι.py:302",
      frames: ["store/files.py:2", "shop/καλάθι.py:302", "app.py:4"],
    });
  });

  test("a library in C comes before the line that has called it", async () => {
    build(folder, FILES);
    const { place, frames } = await siteOfFirst("write data", folder, `${python} table.py`);
    expect(place).toBe("table.py:2");
    expect(frames.join(" < ")).toMatch(/^(?:libsqlite3\/\S+ < )+table\.py:2$/);
  });
});

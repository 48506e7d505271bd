import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { whyNot } from "../../property-tests/live/needs.js";
import { cluster } from "./index.js";

const COUNTER = `import { once } from "node:events";
import { connect } from "node:net";
export async function count() {
  const socket = connect(new URL(process.env.REDIS_URL).port, "localhost");
  socket.write("INCR visits\\r\\n");
  const [reply] = await once(socket, "data");
  socket.destroy();
  return Number(String(reply).slice(1));
}`;

test.skipIf(whyNot("databases"))(
  "a supplied database is empty in each run, is shared by the copies, and keeps its commits in a power loss",
  async () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), "orrery-"));
    writeFileSync(join(folder.path, "counter.mjs"), COUNTER);
    const tested = await cluster({ etcd: false, faults: "none" })
      .database("redis")
      .program("app.service", join(folder.path, "counter.mjs"), { copies: 2 })
      .during(async (world) => {
        expect(await world.call("app-1", "count")).toBe(1);
        world.crash("redis");
        await world.sleep("5s");
        expect(await world.call("app-2", "count")).toBe(2);
      })
      .check({ seeds: 2, tested: true });
    expect(tested.runs).toBe(2);
  },
);

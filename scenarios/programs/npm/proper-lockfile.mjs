// Three workers of one process take turns with a lock file.
import { setTimeout as sleep } from "node:timers/promises";
import { lock } from "proper-lockfile";

let holders = 0;

async function work() {
  for (;;) {
    const release = await lock("work", { realpath: false, stale: 5000 }).catch(() => null);
    if (release !== null) console.log(`say holders ${++holders}`);
    await sleep(1000);
    if (release === null) continue;
    holders--;
    await release();
  }
}

await Promise.all([work(), work(), work()]);

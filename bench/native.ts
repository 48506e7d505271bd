import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { whyNot } from "../property-tests/live/needs.js";
import { bareStopSeconds, type Usage } from "../sim/programs/native/testing/usage.js";
import { realEtcdSeconds } from "./native-real.js";
import type { SeedJob } from "./native-seeds.js";
import { figure, print } from "./report.js";
import { bundled, ROOT, SERVERS, withProcfile } from "./servers.js";

/** The seeds get a process of their own, whose usage counts nothing else. */
function startSeeds(job: SeedJob): { next(): Promise<Usage>; end(): Promise<unknown> } {
  const words = [...bundled("native-seeds"), JSON.stringify(job)];
  const child = spawn(process.execPath, words, { cwd: ROOT, stdio: ["pipe", "pipe", "inherit"] });
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  let isWaiting = false;
  return {
    async next() {
      if (isWaiting) child.stdin.write("\n");
      isWaiting = true;
      const { done, value } = await lines.next();
      if (done) throw new Error(`the seeds have ended early`);
      return JSON.parse(value);
    },
    // Its usage is added to ours when it exits, which must not fall into a later measurement.
    end() {
      child.stdin.end();
      return once(child, "exit");
    },
  };
}

/** The mean usage of the seeds after the first, and the least time of a bare stop. They take turns, because the speed of a machine drifts. */
async function measure(job: SeedJob): Promise<{ own: Usage; stopSeconds: number }> {
  const seeds = startSeeds(job);
  const first = await seeds.next();
  let last = first;
  let stopSeconds = Infinity;
  for (let seed = 0; seed < job.seeds; seed++) {
    last = await seeds.next();
    stopSeconds = Math.min(stopSeconds, bareStopSeconds());
  }
  await seeds.end();
  const own = {
    seconds: (last.seconds - first.seconds) / job.seeds,
    stops: (last.stops - first.stops) / job.seeds,
  };
  return { own, stopSeconds };
}

/** The CPU time of a seed of native programs, beside that of its bare stops. ORRERY_ONLY names a part of the servers' name. */
export async function benchNative(): Promise<void> {
  const obstacle = whyNot("databases");
  if (obstacle) {
    console.log(`native: skipped, because ${obstacle}`);
    return;
  }
  console.log("native: CPU time of a seed, with all traced processes");
  const { ORRERY_ONLY: only = "" } = process.env;
  await withProcfile(async (procfile) => {
    for (const [name, { lines, ...job }] of Object.entries(SERVERS)) {
      if (!name.includes(only)) continue;
      writeFileSync(procfile, lines);
      const { own, stopSeconds } = await measure({ ...job, procfile });
      const distance = (own.seconds / (own.stops * stopSeconds)).toFixed(1);
      const floor = `${figure(own.stops)} bare stops of ${(stopSeconds * 1e6).toFixed(1)} µs`;
      print(name, `${own.seconds.toFixed(2)} s, ${distance} times its ${floor}`);
      if (name === "three etcd members") {
        const real = await realEtcdSeconds();
        print("  real processes", `${real.toFixed(2)} s; ratio ${(own.seconds / real).toFixed(2)}`);
      }
    }
  });
}

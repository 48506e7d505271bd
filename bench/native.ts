import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { createInterface } from "node:readline";
import { whyNot } from "../property-tests/live/needs.js";
import { bareStopSeconds, type Usage } from "../sim/programs/native/testing/usage.js";
import { realEtcdSeconds } from "./native-real.js";
import type { SeedJob } from "./native-seeds.js";
import { figure, print } from "./report.js";
import { bundled, ROOT, SERVERS, withProcfile } from "./servers.js";

/** Each build gets a process of its own, because they replace the same globals. */
function startSeeds(job: SeedJob): { next(): Promise<Usage>; end(): Promise<unknown> } {
  const words = [bundled("native-seeds"), JSON.stringify(job)];
  const child = spawn(process.execPath, words, { cwd: ROOT, stdio: ["pipe", "pipe", "inherit"] });
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  let isWaiting = false;
  return {
    async next() {
      if (isWaiting) child.stdin.write("\n");
      isWaiting = true;
      const { done, value } = await lines.next();
      if (done) throw new Error(`the seeds of ${job.checkout} have ended early`);
      return JSON.parse(value);
    },
    // Its usage is added to ours when it exits, which must not fall into a later measurement.
    end() {
      child.stdin.end();
      return once(child, "exit");
    },
  };
}

/** The mean usage of the seeds after the first, and the least time of a bare stop. All take turns, because the speed of a machine drifts. */
async function measure(
  job: Omit<SeedJob, "checkout">,
  checkouts: readonly string[],
): Promise<{ means: Usage[]; stopSeconds: number }> {
  const builds = await Promise.all(
    checkouts.map(async (checkout) => {
      const seeds = startSeeds({ ...job, checkout });
      const first = await seeds.next();
      return { seeds, first, last: first };
    }),
  );
  let stopSeconds = Infinity;
  for (let seed = 0; seed < job.seeds; seed++) {
    for (const build of builds) build.last = await build.seeds.next();
    stopSeconds = Math.min(stopSeconds, bareStopSeconds());
  }
  await Promise.all(builds.map(({ seeds }) => seeds.end()));
  const means = builds.map(({ first, last }) => ({
    seconds: (last.seconds - first.seconds) / job.seeds,
    stops: (last.stops - first.stops) / job.seeds,
  }));
  return { means, stopSeconds };
}

/**
 * The CPU time of a seed of native programs, beside that of its bare stops. ORRERY_BESIDE names another built checkout, and
 * ORRERY_ONLY a part of the servers' name.
 */
export async function benchNative(): Promise<void> {
  const obstacle = whyNot("databases");
  if (obstacle) {
    console.log(`native: skipped, because ${obstacle}`);
    return;
  }
  console.log("native: CPU time of a seed, with all traced processes");
  const { ORRERY_BESIDE: beside, ORRERY_ONLY: only = "" } = process.env;
  const checkouts = beside === undefined ? [ROOT] : [ROOT, resolve(beside)];
  await withProcfile(async (procfile) => {
    for (const [name, { lines, ...job }] of Object.entries(SERVERS)) {
      if (!name.includes(only)) continue;
      writeFileSync(procfile, lines);
      const { means, stopSeconds } = await measure({ ...job, procfile }, checkouts);
      const [own, other] = means;
      if (own === undefined) throw new Error("nothing was measured");
      const distance = (own.seconds / (own.stops * stopSeconds)).toFixed(1);
      const floor = `${figure(own.stops)} bare stops of ${(stopSeconds * 1e6).toFixed(1)} µs`;
      print(name, `${own.seconds.toFixed(2)} s, ${distance} times its ${floor}`);
      if (name === "three etcd members") {
        const real = await realEtcdSeconds();
        print("  real processes", `${real.toFixed(2)} s; ratio ${(own.seconds / real).toFixed(2)}`);
      }
      if (other === undefined) continue;
      const ratio = (own.seconds / other.seconds).toFixed(2);
      print(
        `  ${beside}`,
        `${other.seconds.toFixed(2)} s, ${figure(other.stops)} stops; ratio ${ratio}`,
      );
    }
  });
}

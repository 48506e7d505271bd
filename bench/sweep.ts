import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { whyNot } from "../property-tests/live/needs.js";
import { print } from "./report.js";
import { bundled, ROOT, SERVERS, withProcfile } from "./servers.js";
import type { SweepCost, SweepJob } from "./sweep-run.js";

const { Redis: redis, "three etcd members": etcd, "PostgreSQL behind Python": postgres } = SERVERS;

/** Redis gets to rewrite its log, and PostgreSQL loses the lock file that a crash can leave empty. */
const SUBJECTS = {
  Redis: { ...redis, lines: `${redis.lines} --auto-aof-rewrite-min-size 2kb`, cpuSeconds: 25 },
  "three etcd members": { ...etcd, cpuSeconds: 80 },
  "PostgreSQL behind Python": {
    ...postgres,
    lines: postgres.lines.replace("db: ", "db: rm -f pg/postmaster.pid; exec "),
    cpuSeconds: 90,
  },
};

/** The CPU time of a fault of the sweep in batches, beside that in runs of their own. */
export async function benchSweep(): Promise<void> {
  const obstacle = whyNot("databases");
  if (obstacle) {
    console.log(`sweep: skipped, because ${obstacle}`);
    return;
  }
  console.log("sweep: CPU time of a fault, with all traced processes");
  const script = bundled("sweep-run");
  const measure = (job: SweepJob): SweepCost =>
    JSON.parse(
      String(execFileSync(process.execPath, [...script, JSON.stringify(job)], { cwd: ROOT })),
    );
  await withProcfile((procfile) => {
    for (const [name, { lines, workload, cpuSeconds }] of Object.entries(SUBJECTS)) {
      writeFileSync(procfile, lines);
      const job = { procfile, workload };
      const own = measure({ ...job, cpuSeconds, isAlone: false });
      const alone = measure({ ...job, cpuSeconds: cpuSeconds / 5, isAlone: true });
      const [batched, single] = [own.secondsPerFault, alone.secondsPerFault];
      print(
        name,
        `${batched.toFixed(2)} s over ${own.faults} faults, and ${single.toFixed(2)} s alone; ratio ${(batched / single).toFixed(2)}`,
      );
    }
  });
}

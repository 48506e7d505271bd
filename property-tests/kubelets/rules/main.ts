/**
 * Runs the same pods in the same image on real and on simulated kubelets, and compares what they note. It runs inside `lab/run.sh`.
 * `--record` only prints the real events, as `recording.json` has them, and `--times` measures the times of a kubelet.
 */
import assert from "node:assert/strict";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { awaitNodes, observeReal } from "./real.js";
import { observeSimulated } from "./simulated.js";
import { differences, timelinesOf } from "./timeline.js";
import { measureTimes } from "./times.js";

const { WORK: work = "", KIT: kit = "", KUBECONFIG } = process.env;
assert(
  KUBECONFIG === `${work}/admin.conf`,
  "Run this with 'npm run soak -- --only kubelet-rules'.",
);

const { values } = parseArgs({
  options: {
    seed: { type: "string", default: "1" },
    record: { type: "boolean" },
    times: { type: "boolean" },
  },
});

async function compare(): Promise<void> {
  const real = timelinesOf(await observeReal(work));
  const simulated = observeSimulated({
    program: [process.execPath, resolve("dist/bin/orrery.js")],
    image: join(kit, "box.tar"),
    folder: work,
    seed: Number(values.seed),
  });
  const found = differences(real, timelinesOf(simulated));
  console.log(
    [...found, `${found.length} of ${Object.keys(real).length} timelines differ`].join("\n"),
  );
  if (found.length > 0) process.exitCode = 1;
}

await awaitNodes();
if (values.times) console.log((await measureTimes(work)).join("\n"));
else if (values.record) console.log(JSON.stringify(timelinesOf(await observeReal(work)), null, 2));
else await compare();

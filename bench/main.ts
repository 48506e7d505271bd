import { benchAnsible } from "./ansible.js";
import { benchCommands } from "./commands.js";
import { benchConsensus } from "./consensus/score.js";
import { benchPlanted } from "./daemons/planted.js";
import { benchDaemons } from "./daemons/score.js";
import { benchRaftMistakes } from "./daemons/stateright.js";
import { benchDump } from "./dump.js";
import { benchFirstFrame } from "./first-frame.js";
import { benchFleet } from "./fleet.js";
import { benchImport } from "./import.js";
import { benchLease } from "./lease.js";
import { benchLinearizability } from "./linearizability.js";
import { benchLog } from "./log.js";
import { benchMvcc } from "./mvcc.js";
import { benchNative } from "./native.js";
import { benchPlan } from "./plan.js";
import { benchQueue } from "./queue.js";
import { benchQuiet } from "./quiet.js";
import { benchRaft } from "./raft.js";
import { benchReplay } from "./replay.js";
import { machine } from "./report.js";
import { benchService } from "./service.js";
import { benchNebraska } from "./service-nebraska.js";
import { benchDay, benchPrograms, benchSimulation } from "./simulation.js";
import { benchStatus } from "./status.js";
import { benchSweep } from "./sweep.js";
import { benchTransactions } from "./transactions.js";
import { benchVolumes } from "./volumes.js";
import { benchWatch } from "./watch.js";

/** `npm run bench [-- NAME …]`: runs the benchmarks, and names the machine. */
const BENCHES: Readonly<Record<string, () => void | Promise<void>>> = {
  commands: benchCommands,
  queue: benchQueue,
  log: benchLog,
  raft: benchRaft,
  mvcc: benchMvcc,
  watch: benchWatch,
  fleet: benchFleet,
  simulation: benchSimulation,
  memory: benchDay,
  quiet: benchQuiet,
  programs: benchPrograms,
  native: benchNative,
  sweep: benchSweep,
  lease: benchLease,
  daemons: benchDaemons,
  planted: benchPlanted,
  "raft-mistakes": benchRaftMistakes,
  plan: benchPlan,
  dump: benchDump,
  volumes: benchVolumes,
  replay: benchReplay,
  import: benchImport,
  "first-frame": benchFirstFrame,
  service: benchService,
  nebraska: benchNebraska,
  status: benchStatus,
  ansible: benchAnsible,
  linearizability: benchLinearizability,
  transactions: benchTransactions,
  consensus: () => benchConsensus(words.slice(names.length)),
};

/** This one can take half an hour, so it runs only if it is named. The words after its name are its own. */
const LONG = "consensus";

const words = process.argv.slice(2).filter((argument) => !argument.startsWith("--"));
const names = words.includes(LONG) ? words.slice(0, words.indexOf(LONG) + 1) : words;
const unknown = names.filter((name) => BENCHES[name] === undefined);
if (unknown.length > 0) {
  console.error(
    `no benchmark ${unknown.join(", ")}; there are: ${Object.keys(BENCHES).join(", ")}`,
  );
  process.exit(2);
}
console.log(machine());
for (const [name, bench] of Object.entries(BENCHES)) {
  if (names.length === 0 ? name !== LONG : names.includes(name)) await bench();
}

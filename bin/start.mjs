/** `npm start`: runs the scenario `first-light` with the current sources, and tells what happened on one screen. */
import { spawnSync } from "node:child_process";
import { makeProgram } from "./make.mjs";

const PROGRAM = "dist/bin/orrery.js";
const LOG = "first-light.orlog";

/** @param {number} micros */
const seconds = (micros) => `${(micros / 1e6).toFixed(1)} s`;
/** @param {number} micros */
const clock = (micros) => new Date(micros / 1e3).toISOString().slice(14, 19);

makeProgram();
const words = ["run", "first-light", "--json", "--out", LOG, "--overwrite"];
const { status, stdout } = spawnSync(process.execPath, [PROGRAM, ...words], {
  stdio: ["ignore", "pipe", "inherit"],
  encoding: "utf8",
});
if (stdout === "") process.exit(status ?? 1);
const { cluster, duration, faults, hosts, leaderless, operations, units, violations, wall } =
  JSON.parse(stdout);

/** What the scenario's operator did. @param {string} verb */
const operation = (verb) => operations.find(({ text }) => text.startsWith(verb));
const [cut, healed, published] = ["partition", "heal", "publish"].map(operation);
const release = /\d+\.\d+\.\d+/.exec(published.sentence)?.[0];
const events = [
  [
    cut.at,
    `${/core-\d+/.exec(cut.sentence)?.[0]} was cut off from the network for ${seconds(healed.at - cut.at)}`,
  ],
  [published.at, `OS ${release} was published; hosts take a lock to reboot into it`],
  ...faults.map(({ from, sentence }) => [from, sentence]),
].sort(([a], [b]) => a - b);

const web = units.filter(({ unit }) => unit.startsWith("web@"));
const running = web.filter(({ activeOn }) => activeOn.length > 0).length;
const longest = Math.max(...web.map(({ longestOutage }) => longestOutage));
const updated = hosts.filter(({ version }) => version === release).length;
const hasKeptQuorum = cluster.losses.every(({ what }) => what !== "quorum");
const results = [
  [updated === hosts.length, `${updated} of ${hosts.length} hosts run the new OS`],
  [
    hasKeptQuorum,
    `etcd ${hasKeptQuorum ? "kept" : "lost"} its quorum, and had no leader for ${seconds(leaderless)} in all`,
  ],
  [
    running === web.length,
    `${running} of ${web.length} copies of the app run; none was away for over ${seconds(longest)} at a time`,
  ],
  ...(status === 0
    ? []
    : [[false, `the scenario failed, with ${violations.length} violated invariants`]]),
];

console.log(`A cluster of ${hosts.length} hosts runs etcd and a web app, and updates its OS during faults.
Orrery simulated ${duration / 60e6} minutes of it in ${seconds(wall)}.

${events.map(([at, text]) => `  ${clock(at)}  ${text}`).join("\n")}

${results.map(([holds, text]) => `  ${holds ? "✓" : "✗"} ${text}`).join("\n")}

Step through this run:     node ${PROGRAM} replay ${LOG}
Explain an outage's logs:  node ${PROGRAM} explain sample:outage
Try the other jobs:        node ${PROGRAM} samples`);
process.exitCode = status ?? 1;

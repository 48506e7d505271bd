import { parseArgs } from "node:util";
import { integer, runCommand } from "../command-line.js";
import { drawIncident, scenarioText } from "./incidents.js";
import { type CauseGrade, falseAlarm, judgeIncident } from "./judge.js";

const USAGE =
  "usage: npm run causes -- [--incidents 500] [--harmless 200] [--first-seed 1] [--show SEED]";

function parse() {
  const { values } = parseArgs({
    options: {
      incidents: { type: "string", default: "500" },
      harmless: { type: "string", default: "200" },
      "first-seed": { type: "string", default: "1" },
      show: { type: "string" },
    },
  });
  return {
    incidents: integer("--incidents", values.incidents, 0),
    harmless: integer("--harmless", values.harmless, 0),
    first: integer("--first-seed", values["first-seed"], 0),
    show: values.show === undefined ? null : integer("--show", values.show, 0),
  };
}

/** Tests the causes that `orrery explain` names in generated incidents, and prints each miss. */
async function run({
  incidents,
  harmless,
  first,
  show,
}: ReturnType<typeof parse>): Promise<number> {
  if (show !== null) {
    const incident = drawIncident(show, false);
    // A single line of JSON would be taken for a log.
    console.log(JSON.stringify(JSON.parse(scenarioText(incident, incident.events)), null, 2));
    return 0;
  }
  const counts: Record<CauseGrade, number> = { right: 0, stays: 0, unknown: 0, false: 0, quiet: 0 };
  let tested = 0;
  for (let seed = first; seed - first - counts.quiet < incidents; seed++) {
    const { verdict, sentence, isTested } = judgeIncident(seed);
    if (isTested) tested++;
    counts[verdict]++;
    if (verdict !== "right" && verdict !== "quiet")
      console.log(`seed ${seed}: ${verdict}: ${sentence}`);
  }
  let alarms = 0;
  for (let seed = first; seed < first + harmless; seed++) {
    const sentence = falseAlarm(seed);
    if (sentence === null) continue;
    alarms++;
    console.log(`harmless seed ${seed}: ${sentence}`);
  }
  console.log(
    `${incidents} incidents: ${counts.right} right, ${counts.stays} stay without the cause, ${counts.unknown} unknown, ${counts.false} false; ${tested} causes were tested`,
  );
  console.log(`${harmless} runs without harm: ${alarms} with an incident`);
  return counts.right >= 0.95 * incidents && counts.false === 0 && alarms === 0 ? 0 : 1;
}

process.exitCode = await runCommand(USAGE, parse, run);

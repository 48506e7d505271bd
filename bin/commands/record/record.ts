import { readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { Command } from "commander";
import { parse, parseDocument } from "yaml";
import { isRead, proposalsIn, readHar, Visit } from "../../../check/web/client/index.js";
import { textOfBytes } from "../../../core/text/words/index.js";
import { counted, printable, shortened } from "../../../core/view/index.js";
import { type Scenario, withKeptValues } from "../../../sim/scenario/index.js";
import { withoutSecrets as maskSecrets } from "../../../sim/secrets/index.js";
import { addOptions } from "../../flags/option-table.js";
import {
  type OptionName,
  type Options,
  optionsFile,
  ROWS,
  withoutSecrets,
  withSecrets,
} from "../../flags/options.js";
import { OPTIONS_FILE } from "../../flags/options-file.js";
import { checkedOptions } from "../../flags/refusals.js";
import {
  declareOutputs,
  failAfterResult,
  saveOutput,
  statusOf,
  writeFiles,
} from "../../output/index.js";
import { conclude } from "../../terminal/exit.js";
import { Interruption } from "../../terminal/interruption.js";
import { commandLine } from "../../terminal/invocation.js";
import { packageVersion } from "../../terminal/package.js";
import { refuseIn } from "../../terminal/refuse.js";
import { nextCommandAfter, VISIT_FILE } from "../check/next-command.js";
import { firstLineOf, optionsFileText, withProject } from "../check/project.js";
import { lastRound } from "../check/rounds.js";
import { Door } from "./door.js";

/** The options that say how the application starts. The others of an `orrery.yaml` are for the check. */
const OF_START = [
  "procfile",
  "compose",
  "images",
  "overrides",
  "without",
  "publish",
  "env",
  "databases",
  "prepare",
  "dotenv",
  "native",
  "spinAt",
  "ports",
] as const satisfies readonly OptionName[];

const startOf = (options: Options): Options =>
  Object.fromEntries(OF_START.flatMap((name) => (name in options ? [[name, options[name]]] : [])));

const say = (line: string): void => console.error(printable(line));

/** `orrery record FOLDER`: saves what a browser does in the simulated application. */
export function recordCommand(): Command {
  const command = new Command("record")
    .description(
      "start a project in the simulation, serve it on localhost, and save what you do in your browser. orrery check then replays that visit with faults",
    )
    .argument("[folder]", "the folder of the project", ".");
  const rows = Object.fromEntries(OF_START.map((name) => [name, ROWS[name]]));
  const ports = { ...ROWS.ports, help: "the ports to serve. Default: all that answer HTTP" };
  addOptions(command, { ...rows, ports, optionsFile }, "How the project starts:");
  command
    .optionsGroup("The result:")
    .option("--out <file>", `where to save the visit (default: ${VISIT_FILE} in the folder)`)
    .hook("preAction", () => {
      const [folder = "."] = command.processedArgs;
      if (statusOf(folder)?.isDirectory() !== true)
        refuseIn(folder, "no folder", "the folder of a project", "Try: orrery record .");
      command.setOptionValue("out", command.opts().out ?? join(folder, VISIT_FILE));
    })
    .addHelpText(
      "after",
      `
The application begins with empty databases. So set it up, log in, create something and look at it. Then press Ctrl+C.
The file contains the passwords that you type.

Examples:
  orrery record .
  orrery record . --prepare 'python3 manage.py migrate && python3 manage.py loaddata admin'`,
    )
    .action((folder: string) => record(command, folder));
  return declareOutputs(command, { out: "visit" });
}

async function record(command: Command, folder: string): Promise<void> {
  const { out = "", ...typed } = command.opts<Options>();
  const own = withSecrets(startOf(typed));
  const given = await checkedOptions(command, withProject(folder, own), [], true);
  say(firstLineOf(given));
  const door = new Door({
    onOpen: (urls) =>
      console.log(
        `\nOpen ${urls.join(" or ")} in a private window. The application begins with empty databases.\nSet it up, log in, create something and look at it. Then press Ctrl+C here.\n`,
      ),
    onReply({ request: { method, url }, response }) {
      const path = shortened(maskSecrets(url.replace(/^http:\/\/[^/]*/, "")), 90);
      if (!isRead({ method }) || (response?.status ?? 0) >= 500)
        console.log(printable(`  ${response?.status ?? "no reply to"} ${method} ${path}`));
    },
  });
  const interruption = new Interruption({ outlivesTerminal: true });
  const { options, scenario, verdict } = await lastRound(
    folder,
    { ...given, door: door.name },
    say,
    interruption.signal,
  ).finally(() => door.close());
  if (verdict !== undefined) {
    for (const line of (verdict.first?.detail ?? "The application has ended.").split("\n"))
      say(line);
    const next = nextCommandAfter(
      "record",
      folder,
      withoutSecrets(own, scenario),
      options,
      verdict.audit,
    );
    if (next !== undefined) console.error(`\n${next.heading}\n  ${printable(next.line)}`);
    conclude("failed");
  }
  if (!door.entries.some(({ request, response }) => !isRead(request) && response)) {
    if (verdict !== undefined) return;
    console.error(
      "\nNothing was saved, because no request has sent any data. Create something before you press Ctrl+C.",
    );
    conclude("failed");
    return;
  }
  const creator = { name: "orrery", version: packageVersion() };
  const content = `${JSON.stringify({ log: { version: "1.2", creator, entries: door.entries } }, null, 1)}\n`;
  if (!saveOutput({ path: out, kind: "visit", content, isPrivate: true })) return;
  console.log(
    `\nWrote ${out}. It contains the passwords that you typed, so commit it only if they are made up.`,
  );
  console.log(printable(worthOf(out)));
  const { wordsOfFile = [] } = typed;
  noteInOptions(
    folder,
    { ...startOf(options), tests: relative(folder, out), wordsOfFile },
    scenario,
  );
  console.log(`Run it:\n\n  ${commandLine("check", folder)}`);
}

/** Tells now what the check would only tell after its start. */
function worthOf(path: string): string {
  const har = readHar(path);
  if (typeof har === "string") return `warning: the file ${har}.`;
  const visit = new Visit();
  for (const request of har.requests) visit.add(request);
  const writes = visit.steps.filter((step) => !isRead(step)).length;
  const counts = `It has ${counted(visit.steps.length, "request")}, of which ${writes} sent data.`;
  return proposalsIn(visit).length > 0
    ? counts
    : `${counts} No page shows a text that you had typed, so the drills will lack a write. Next time, look at what you have created.`;
}

/** The check must start the application in the same way. The user's other options and comments stay. */
function noteInOptions(folder: string, options: Options, scenario: Scenario): void {
  const path = join(folder, OPTIONS_FILE);
  const document = parseDocument(statusOf(path) ? textOfBytes(readFileSync(path)) : "", {
    schema: "failsafe",
  });
  // These name the requests of an earlier visit, and `--tests` does not go together with `--openapi`.
  const outdated = document.has("replay") ? ["replay", "write", "read", "max-writes"] : [];
  const removed = [...outdated, "openapi"].filter(
    (key) => document.has(key) && document.delete(key),
  );
  const earlier = document.get("tests");
  // The file may have the only copy of a secret, so its own texts stay as they are.
  const asWritten = (_: unknown, value: unknown): unknown =>
    typeof value === "string"
      ? (options.wordsOfFile?.find((word) => withKeptValues(word) === withKeptValues(value)) ??
        value)
      : value;
  for (const [key, value] of Object.entries(
    parse(optionsFileText(folder, options, scenario), asWritten),
  ))
    if (JSON.stringify(document.toJS()?.[key]) !== JSON.stringify(value))
      document.set(key, document.createNode(value, { schema: "core" } as object));
  // The file is also an input of this command, which `saveOutput` would refuse to replace.
  const problem = writeFiles([
    { path, kind: "file", content: document.toString({ lineWidth: 0 }) },
  ]);
  if (problem !== null) {
    failAfterResult(problem);
    return;
  }
  const replaced = earlier !== undefined && earlier !== options.tests ? [`tests: ${earlier}`] : [];
  const gone = [...replaced, ...removed];
  console.log(
    printable(
      `${path} now names it${gone.length > 0 ? ` in place of ${gone.join(", ")}` : ""}, and has the options of this start.`,
    ),
  );
  if (document.has("write"))
    console.log(
      "The drills keep the write of that file. To use the visit's, remove write, read and setup.",
    );
}

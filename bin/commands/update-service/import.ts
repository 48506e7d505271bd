import { Command } from "commander";
import { HttpProblem } from "../../../adapters/protocols/web/index.js";
import {
  importAll,
  isWhole,
  ProxiedClient,
  readNebraska,
  remoteTaker,
  reportOf,
  type Taker,
  takerOf,
  Unreadable,
} from "../../../adapters/update-service/index.js";
import { printable } from "../../../core/view/index.js";
import { guarded, readFileFlag, readUrl, refuse } from "../../flags/live.js";
import type { Ending } from "../../terminal/exit.js";
import { readOptions, type ServiceFlags } from "./options.js";
import { withService } from "./run.js";

const HELP = `
Nebraska is only read. Run the command again to take over what has changed there. It keeps what
only this service has, and never undoes a halt or an abort.

Tokens may also be in NEBRASKA_BEARER_TOKEN and ORRERY_TOKEN. Nebraska is called through the proxy
in HTTP_PROXY or HTTPS_PROXY, unless NO_PROXY names it.

Examples:
  orrery update-service import https://nebraska.example.com --data ./updates
  orrery update-service import https://nebraska.example.com --into http://127.0.0.1:8000

Exit codes: 0 all was taken over; 1 the report names what was not; 2 bad option, or Nebraska or the
service cannot be used.`;

interface ImportFlags {
  readonly data?: string;
  readonly into?: string;
  readonly tokenFile?: string;
  readonly intoTokenFile?: string;
}

/** `orrery update-service import`. */
export function importCommand(): Command {
  const command = new Command("import")
    .description("import the applications, packages, channels and groups of a Nebraska server")
    .argument("<url>", "address of Nebraska")
    .option("--token-file <file>", "file with a bearer token for Nebraska; a viewer's is enough")
    .option(
      "--data <folder>",
      "import into the folder or postgres:// URL of a stopped or new service",
    )
    .option(
      "--payloads <folder>",
      "where that service has its payloads (default: payloads/ in a data folder)",
    )
    .option("--into <url>", "import into the service that runs at this address")
    .option("--into-token-file <file>", "file with the token of an admin of that service")
    .addHelpText("after", HELP);
  return command.action((url: string) => guarded(() => runImport(url, command.optsWithGlobals())));
}

/** Runs an import with the taker of a service. */
type Target = <T>(work: (take: Taker) => Promise<T>) => Promise<T>;

async function runImport(address: string, flags: ImportFlags & ServiceFlags): Promise<Ending> {
  const { url, hasSuffix } = readAddress("<url>", address);
  const token = readToken("--token-file", flags.tokenFile, "NEBRASKA_BEARER_TOKEN");
  const into = readTarget(flags);
  const { items, notes } = await readNebraska({ url, token }, new ProxiedClient()).catch(
    (error) => {
      if (!(error instanceof Unreadable)) throw error;
      return refuse(
        "E_FLAG",
        "<url>",
        printable(error.found),
        "Nebraska's API",
        printable(error.advice),
      );
    },
  );
  const imported = await into((take) => importAll(items, take));
  const suffix =
    "The URL has a secret suffix. Give it to this service too, with --api-endpoint-suffix.";
  console.log(
    reportOf(imported, hasSuffix ? [...notes, suffix] : notes)
      .map(printable)
      .join("\n"),
  );
  return isWhole(imported) ? "passed" : "failed";
}

/** Also takes the `SERVER` of a host. */
function readAddress(flag: string, text: string): { url: URL; hasSuffix: boolean } {
  const url = readUrl(flag, text) ?? refuse("E_FLAG", flag, "nothing", "a URL", "See --help");
  const [base = "", suffix = ""] = url.pathname.split(/\/v1\/update(?:\/|$)/);
  url.pathname = base.replace(/\/?$/, "/");
  return { url, hasSuffix: suffix !== "" };
}

function readToken(flag: string, file: string | undefined, variable: string): string | undefined {
  if (file === undefined && !process.env[variable]) return undefined;
  const token = String(
    file === undefined ? process.env[variable] : readFileFlag(flag, file),
  ).trim();
  if (/^[!-~]+$/.test(token)) return token;
  return refuse(
    "E_FLAG",
    file === undefined ? variable : flag,
    "no single word",
    "a token",
    "Write only the token, without Bearer",
  );
}

function readTarget(flags: ImportFlags & ServiceFlags): Target {
  const { data, into, intoTokenFile } = flags;
  if ((data === undefined) === (into === undefined)) {
    const advice = "Use --data for a service that is stopped or new, and --into for one that runs";
    refuse(
      "E_FLAG",
      "--data",
      data === undefined ? "neither --data nor --into" : "--data and --into",
      "one of them",
      advice,
    );
  }
  if (into !== undefined && flags.payloads !== undefined)
    refuse(
      "E_FLAG",
      "--payloads",
      "--into",
      "--data, because a service that runs has its folder",
      "Remove it",
    );
  if (into !== undefined) return remoteTarget(readAddress("--into", into).url, intoTokenFile);
  if (intoTokenFile !== undefined)
    refuse("E_FLAG", "--into-token-file", "no --into", "the service of this token", "Remove it");
  const options = readOptions(flags);
  return (work) =>
    withService(options, async (port, payloads) => {
      const advice = "If a service runs there, import with --into";
      if (port.problem !== null)
        refuse(
          "E_FLAG",
          "--data",
          `data that cannot be changed (${port.problem})`,
          "that of a stopped service",
          advice,
        );
      const take = takerOf(port, payloads)("import", new AbortController().signal);
      return work(take).catch(refuseBy("--data"));
    });
}

function remoteTarget(url: URL, tokenFile: string | undefined): Target {
  const token =
    readToken("--into-token-file", tokenFile, "ORRERY_TOKEN") ??
    refuse(
      "E_FLAG",
      "--into",
      "no token",
      "that of an admin",
      "Add --into-token-file, or set ORRERY_TOKEN",
    );
  return (work) => work(remoteTaker(url, token)).catch(refuseBy("--into"));
}

const refuseBy =
  (flag: string) =>
  (error: unknown): never => {
    if (!(error instanceof HttpProblem)) throw error;
    const found = `${error.status === 0 ? "no reply" : `status ${error.status}`} (${printable(error.message)})`;
    return refuse(
      "E_FLAG",
      flag,
      found,
      "an update service that takes changes",
      "Correct that, and import again. What was imported stays",
    );
  };

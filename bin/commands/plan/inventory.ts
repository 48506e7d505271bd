import { type Command, Option } from "commander";
import {
  type Kubectl,
  KubectlFailure,
  kubectlFor,
} from "../../../adapters/clients/kubernetes/index.js";
import {
  type Archives,
  filesOf,
  type Listings,
  listCluster,
  nameOf,
  readInventories,
  type WholeInventory,
  wholeFile,
} from "../../../adapters/inventory/index.js";
import { MILLISECOND } from "../../../core/kernel/index.js";
import { quoteWord } from "../../../core/models/shell/index.js";
import { failedIn, readDuration } from "../../../sim/scenario/index.js";
import { MASK, withoutSecrets, withoutUrlSecrets } from "../../../sim/secrets/index.js";
import { type ReadingFlags, readingOf, readingOptions } from "../../flags/inventory.js";
import { readServiceAccount } from "../../flags/service-account.js";
import { asTyped } from "../../input/samples.js";
import { keepInput } from "../../output/index.js";
import { liveScreen } from "../../terminal/live-screen.js";
import { packageVersion } from "../../terminal/package.js";
import { accept, orRefuse, refuseIn } from "../../terminal/refuse.js";
import { readArchives } from "./archives.js";
import { refuseUnusedFlag } from "./unused-options.js";

/** Values of the options that {@link inventoryOptions} adds. */
export interface InventoryFlags extends ReadingFlags {
  /** "" for the current context. */
  readonly context?: string;
  readonly serviceAccount?: string | true;
  /** More flags for kubectl, as `--name=value`. They may hold secrets. */
  readonly connection?: readonly string[];
  readonly namespace?: string;
  readonly workload?: string;
}

/** Adds the argument and the options for an inventory. */
export function inventoryOptions(command: Command): Command {
  return readingOptions(command)
    .argument(
      "[inventory...]",
      "files, folders or archives with the hosts, or - for standard input: later files change earlier ones; see docs/reference/inventories.md",
    )
    .option("--context <name>", "read the cluster of this context with kubectl")
    .addOption(serviceAccountOption())
    .hook("preAction", logInAsPod)
    .option(
      "--namespace <name>",
      "namespace of the manifests in later files that name none (default: the one with their objects)",
    )
    .option("--workload <file>", "table or YAML list of the pods, if the inventory has none");
}

export const serviceAccountOption = (): Option =>
  new Option("--service-account [folder]", "in a pod: read its cluster with its service account");

/** Makes the pod's account the current context of each kubectl that this process starts. */
export function logInAsPod(command: Command): void {
  const { context, serviceAccount } = command.opts<InventoryFlags>();
  if (serviceAccount === undefined) return;
  const login = readServiceAccount(serviceAccount, context, (found, expected, advice) =>
    refuseIn("--service-account", found, expected, `${advice}.`),
  );
  Object.assign(process.env, login);
  command.setOptionValue("context", "");
}

/** What an inventory was read from, for people. */
export function inventoryName(paths: string | readonly string[], flags: InventoryFlags): string {
  const context =
    flags.context === undefined
      ? []
      : [
          flags.context === ""
            ? `the cluster of ${flags.serviceAccount ? "this pod" : "--server"}`
            : `context ${flags.context}`,
        ];
  return [...context, ...[paths].flat().map(nameOf)].join(", ");
}

/** What a page was made from, so that a reviewer can make it again. */
export function originRows(
  paths: readonly string[],
  flags: InventoryFlags,
): (readonly [name: string, text: string])[] {
  const workload = flags.workload === undefined ? [] : [flags.workload];
  return [
    ["inventory", inventoryName([...paths, ...workload].map(asTyped), flags)],
    [
      "command",
      ["orrery", ...process.argv.slice(2).map(withoutCredential).map(quoteWord)].join(" "),
    ],
    ["version", `Orrery ${packageVersion()}`],
  ];
}

/** Pages are passed around, so they must not repeat a login. */
export function withoutCredential(word: string, i: number, words: readonly string[]): string {
  const option = /^--[\w-]+$/.test(words[i - 1] ?? "") ? `${words[i - 1]}=` : "";
  const [, name = "", value = ""] = /^(--[\w-]+=)?(.*)/s.exec(option + word) ?? [];
  // Any value of such an option is a secret, also one that looks like a word or has spaces.
  const isSecret = withoutSecrets(`${name}value`) !== `${name}value`;
  return (option === "" ? name : "") + (isSecret ? MASK : withoutUrlSecrets(value));
}

/** The flags with which another command of kubectl reaches the same cluster, without a login. */
export const clusterWords = ({ connection = [], context }: InventoryFlags): string[] => [
  ...(context ? [`--context=${context}`] : []),
  ...connection.filter((word) => /^--(?:server|cluster)=/.test(word)).map(withoutCredential),
];

/** A person may have to log in meanwhile. */
const REQUEST_TIMEOUT_MS = 120_000;

/** The connection of `--context`, if any. It sends no request. */
export function clusterOf({ context, connection: flags = [] }: InventoryFlags): Kubectl | null {
  if (context === undefined) return null;
  // kubectl proxy ignores this flag. A number without a unit is in seconds.
  const typed = flags.findLast((word) => word.startsWith("--request-timeout="))?.split("=")[1];
  const timeout = typed && readDuration(typed.replace(/^\d+$/, "$&s"));
  return kubectlFor(context, {
    flags,
    timeoutMs: timeout ? Math.ceil(timeout / MILLISECOND) : REQUEST_TIMEOUT_MS,
  });
}

/** What {@link openInventory} cannot wait for. */
interface Fetched {
  readonly archives?: Archives;
  readonly listings?: Listings;
}

/**
 * Unpacks the archives and lists the cluster. Ends the program if it can't.
 *
 * @param kept - the connection, if the caller needs it afterwards
 */
export async function fetchInventory(
  paths: readonly string[],
  flags: InventoryFlags,
  kept: Kubectl | null = null,
): Promise<Fetched> {
  if (flags.context === "" && !flags.serviceAccount && clusterWords(flags).length === 0)
    refuseFlag("an empty --context", "a name", "See kubectl config get-contexts.");
  if (flags.as !== undefined && flags.context !== undefined && paths.length === 0)
    refuseUnusedFlag("--as", "it names the format of a file, and no file is read");
  const archives = await readArchives(paths);
  const kubectl = kept ?? clusterOf(flags);
  if (kubectl === null) return { archives };
  const listings = await listCluster(kubectl).catch((error: unknown) => {
    if (!(error instanceof KubectlFailure)) throw error;
    const advice = "Check that `kubectl get nodes` works with this context.";
    return accept<never>(
      failedIn(
        "--context",
        JSON.stringify(error.message),
        "the nodes",
        advice,
        "E_FILE_UNREADABLE",
      ),
    );
  });
  if (kept === null) kubectl.close();
  return { archives, listings };
}

/**
 * Reads an inventory. Ends the program if it is invalid.
 *
 * @param manifest - the file of a pod or a workload
 */
export function openInventory(
  paths: string | readonly string[],
  flags: InventoryFlags & Fetched & { readonly unneeded?: readonly string[] },
  manifest?: string,
): WholeInventory {
  const { context, namespace, unneeded, workload } = flags;
  const all = [paths].flat();
  if (all.length === 0 && context === undefined) {
    refuseFlag("nothing", "an inventory", "Name a file or a folder, or use --context.");
  }
  if ([...all, workload, manifest].filter((path) => path === "-").length > 1) {
    refuseFlag("- twice", "one reader of standard input", "Save one of them as a file.");
  }
  const read = (path: string | undefined) =>
    path === undefined ? undefined : orRefuse(() => wholeFile(path));
  const options = {
    ...readingOf(inventoryName(all, flags), flags),
    unneeded,
    namespace,
    workload: read(workload),
  };
  const pod = read(manifest);
  const inventory = accept(
    orRefuse(() => readInventories(shown(filesOf(all, flags, keepInput)), options, pod)),
  );
  if (namespace !== undefined && inventory.kubernetes === undefined)
    refuseUnusedFlag("--namespace", "the inventory has no objects of Kubernetes");
  return inventory;
}

/** Shows on a terminal which file is being read. */
function* shown(files: ReturnType<typeof filesOf>): ReturnType<typeof filesOf> {
  const screen = liveScreen();
  function* counting(file: string, parts: Iterable<Uint8Array>): Generator<Uint8Array> {
    let bytes = 0;
    for (const part of parts) {
      bytes += part.length;
      screen.show({ title: `reading ${file}: ${Math.round(bytes / 1e6)} MB` });
      yield part;
    }
  }
  try {
    for (const each of files) {
      if ("file" in each) screen.show({ title: `reading ${each.file}` });
      if ("about" in each || typeof each.content === "string" || !("parts" in each.content))
        yield each;
      else yield { ...each, content: { parts: counting(each.file, each.content.parts) } };
    }
  } finally {
    screen.close();
  }
}

export function refuseFlag(found: string, expected: string, advice: string): never {
  return refuseIn("orrery plan", found, expected, advice);
}

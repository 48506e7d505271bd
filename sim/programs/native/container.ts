/** What a container's runtime does between the fork and the exec. */

import { openImage } from "../../images/index.js";
import { containerLayerOf } from "../../runs/index.js";
import { type ContainerSpec, secretsOf } from "../../scenario/index.js";
import { ContainerRoot, Disks, labelOf, launchSettingsOf, unless } from "../files/index.js";
import { SIGNALS } from "../linux/index.js";
import { outside, type SimulatedProcess, withSdkVariables } from "../runtime/index.js";
import { AT, SIG } from "./abi/index.js";
import { asBytes, enterFolder, exec, readerOf } from "./calls/index.js";
import { credentialsOf, type Result, SIGNAL_MAX, type Thread } from "./kernel/index.js";
import { asksDocker, lookUp } from "./vfs/index.js";

/** Docker's exit codes. */
export const CONTAINER_EXIT = { notCreated: 125, notExecutable: 126, notFound: 127 } as const;
/** That of systemd, and that of Docker. */
export const DEFAULT_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
/** As glibc and Docker count. */
const SIGRTMIN = 34;

/** The user's mistake, which ends the line with this text and code. */
export class StartFailure extends Error {
  constructor(
    text: string,
    readonly exitCode: number = CONTAINER_EXIT.notCreated,
  ) {
    super(text);
  }
}

/** @throws StartFailure */
export function rootOf(owner: SimulatedProcess, program: ContainerSpec): ContainerRoot {
  const secrets = secretsOf(owner.run.simulation.scenario);
  const files = program.files?.map((file) => ({ ...file, content: secrets.reveal(file.content) }));
  // Libraries look for this file to learn that they run in Docker.
  const marks = asksDocker(owner) ? [{ target: "/.dockerenv", content: "" }] : [];
  const spec = { ...program, ...(files && { files }), ...launchSettingsOf(owner) };
  const layer = containerLayerOf(owner.container ? labelOf(owner.container) : owner.unit, spec);
  const image = outside(() => openImage(owner.path));
  const marked = marks.length === 0 ? spec : { ...spec, files: [...(spec.files ?? []), ...marks] };
  const root = unless(() => new ContainerRoot(Disks.of(owner).overlay, layer, image, marked));
  if (root !== undefined) return root;
  throw new StartFailure(
    "a mount or the working folder has no place: a file meets a folder, or the source of a mounted file is missing",
  );
}

export function stopSignalOf({ spec, image }: ContainerRoot): number {
  const given = spec.stop_signal ?? image.settings.StopSignal;
  if (!given) return SIG.SIGTERM;
  const name = given.toUpperCase().replace(/^SIG/, "");
  const number = name.startsWith("RTMIN")
    ? SIGRTMIN + Number(name.slice("RTMIN".length))
    : Number(name) || SIGNALS.indexOf(`SIG${name}`);
  if (number > 0 && number <= SIGNAL_MAX) return number;
  throw new StartFailure(`the stop signal ${given} does not exist`);
}

/** @param args - replace the image's command, as those of `docker run` do */
export function commandOf(
  { spec, image: { settings } }: ContainerRoot,
  args: readonly string[],
): string[] {
  if (spec.entrypoint !== undefined)
    return [...(spec.entrypoint.join() === "" ? [] : spec.entrypoint), ...args];
  return [...(settings.Entrypoint ?? []), ...(args.length > 0 ? args : (settings.Cmd ?? []))];
}

function rowsOf(thread: Thread, path: string): string[][] {
  const file = unless(() => lookUp(thread, AT.FDCWD, path));
  const text = file?.node.isFile ? String(readerOf(thread.kernel, file)(file.node.size, 0)) : "";
  return text.split("\n").map((line) => line.trim().split(":"));
}

/** Takes a user by the container's own files, and returns the home. See "User" in the OCI's config.md. */
function logIn(thread: Thread, given: string, added: readonly string[] = []): string {
  const [user, group] = [given.split(":")[0] || "0", given.split(":")[1]];
  const groups = rowsOf(thread, "/etc/group");
  const [name, , uid = user, ownGid = "0", , home] =
    rowsOf(thread, "/etc/passwd").find((row) => row[0] === user || row[2] === user) ?? [];
  const idOf = (each: string): string => groups.find((row) => row[0] === each)?.[2] ?? each;
  const [gid, addedIds] = [group ? idOf(group) : ownGid, added.map(idOf)];
  if (!/^\d+$/.test(uid)) throw new StartFailure(`the image has no user ${user}`);
  for (const id of [gid, ...addedIds])
    if (!/^\d+$/.test(id)) throw new StartFailure(`the image has no group ${id}`);
  const further = name && !group ? groups.filter((row) => row[3]?.split(",").includes(name)) : [];
  const all = new Set([gid, ...further.map((row) => row[2]), ...addedIds].map(Number));
  thread.task.credentials = credentialsOf(Number(uid), Number(gid), [...all]);
  return home || "/";
}

/** Those of the unit replace those of the image. Nothing comes from the real machine. */
export function variablesOf(
  { daemon, env, host, run }: SimulatedProcess,
  { image, spec }: ContainerRoot,
): Record<string, string> {
  const ofImage = (image.settings.Env ?? []).map((entry) => entry.split(/=(.*)/s, 2));
  const secrets = secretsOf(run.simulation.scenario);
  const own = Object.entries(spec.environment ?? {}).map(([name, value]) => [
    name,
    secrets.reveal(value),
  ]);
  const ofUnit = Object.entries(env).filter(
    ([name, value]) => name in daemon.environment && !(name === "PATH" && value === DEFAULT_PATH),
  );
  return {
    PATH: DEFAULT_PATH,
    HOSTNAME: spec.hostname ?? host,
    ...Object.fromEntries([...ofImage, ...own, ...ofUnit]),
  };
}

export function findCommand(thread: Thread, word: string, folders = ""): string {
  const places = word.includes("/")
    ? [word]
    : folders.split(":").map((folder) => `${folder || "."}/${word}`);
  const found = places.find((place) => {
    const node = unless(() => lookUp(thread, AT.FDCWD, place).node);
    return node?.isFile && (place === word || node.mode & 0o111);
  });
  if (found !== undefined) return found;
  throw new StartFailure(
    `the image has no executable ${word}${word.includes("/") ? "" : " in its PATH"}`,
    CONTAINER_EXIT.notFound,
  );
}

/** Lets a new process of a container run a command, with the container's folder, user and variables. @throws StartFailure */
export function execInContainer(
  thread: Thread,
  root: ContainerRoot,
  command: readonly string[],
  defaults: Readonly<Record<string, string>>,
): Result {
  const secrets = secretsOf(thread.kernel.owner.run.simulation.scenario);
  const argv = command.map((word) => secrets.reveal(word));
  if (argv[0] === undefined) throw new StartFailure("the image has no command, and none is given");
  thread.task.credentials = credentialsOf(0, 0);
  enterFolder(thread, lookUp(thread, AT.FDCWD, root.directory));
  const HOME = logIn(thread, root.spec.user ?? root.image.settings.User ?? "", root.spec.group_add);
  const { owner } = thread.kernel;
  const variables = withSdkVariables(owner, { ...defaults, HOME, ...variablesOf(owner, root) });
  const environment = Object.entries(variables).map((entry) => asBytes(entry.join("=")));
  return exec(thread, findCommand(thread, argv[0], variables.PATH), argv.map(asBytes), environment);
}

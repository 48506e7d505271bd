import { existsSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { programNames } from "../../core/host/index.js";
import { quoteWord } from "../../core/models/shell/index.js";
import { printable } from "../../core/view/index.js";
import { CONTAINER_FOLDERS, type KeptDisk, keptPath } from "../../sim/runs/index.js";
import {
  type ContainerSpec,
  dotenvsOf,
  isGoProgram,
  isOnlyMasked,
  KEPT,
  loadedDotenv,
  type Scenario,
  type Secrets,
  secretsOf,
} from "../../sim/scenario/index.js";

/** The name of `DOTENV_SCRIPT` beside the hosts' folders. */
export const DOTENV_READER = "dotenv.mjs";

/** dash has no `$'\n'`, and a substitution drops a line break at its end. */
const LINE_BREAK = { definition: "nl=$(printf '\\n.')", use: `"$\{nl%.}"` } as const;

/** One line of sh that starts the real program on a host's kept files. It reads the values of secrets when it runs. */
export function startCommand(folder: string, scenario: Scenario, disk: KeptDisk): string {
  const paths = scenario.programs?.map((each) => each.module) ?? [];
  const program = scenario.programs?.[programNames(paths).indexOf(disk.module)];
  const path = resolve(program?.module ?? disk.module);
  const launcher = program?.engine === "native" ? [] : ["node"];
  const [source, target] = path.endsWith(".go") ? [dirname(path), basename(path)] : [path, "."];
  const binary = resolve(`${folder}.bin`);
  const build = isGoProgram(path)
    ? [command("go", "build", "-C", source, "-o", binary, target)]
    : [];
  const secrets = secretsOf(scenario);
  const written = (word: string): string => movedWord(word, disk, secrets);
  const start = [
    // systemd's PATH may not lead to the user's Node.
    ...Object.entries(disk.environment)
      .filter(([name]) => name !== "PATH")
      .map(([name, value]) => `${name}=${written(value)}`),
    isGoProgram(path) ? command(binary) : command(...launcher, path),
    ...disk.args.map(written),
  ].join(" ");
  const dotenvs = (scenario.procfile?.dotenv ?? []).filter((spec) => !isOnlyMasked(spec));
  const reads = dotenvs.map((spec) => {
    const read = command("node", `../${DOTENV_READER}`, loadedDotenv(spec).path, spec.prefix);
    return `values=$(${read}) && eval "$values"`;
  });
  const kept = dotenvsOf(scenario)
    .filter(({ prefix }) => prefix === KEPT)
    .map((spec) => {
      // The dot keeps a line break at the end of the value.
      const name = `${KEPT}_${spec.names}`;
      return `${name}=$(${command("cat", loadedDotenv(spec).path)} && echo .) && ${name}=$\{${name}%.}`;
    });
  const withheld = disk.withheld.map(({ source, path, mayBeData }) =>
    command(...(mayBeData ? ["cp", "-f"] : ["ln", "-sf"]), source, `./${path}`),
  );
  const steps = [
    command("cd", folder),
    ...reads,
    ...kept,
    ...(program?.container
      ? dockerSteps({ ...program.container, ...disk.launch }, disk, secrets)
      : [
          ...withheld,
          ...(disk.directory === "" ? [] : [command("cd", `./${disk.directory}`)]),
          start,
        ]),
  ];
  if (steps.some((step) => step.includes(LINE_BREAK.use)))
    steps.splice(1, 0, LINE_BREAK.definition);
  return [...build, `(${steps.join(" && ")})`].join(" && ");
}

/** Creates the container, and copies the kept files into it. So nothing changes the real source of a mount. */
function dockerSteps(container: ContainerSpec, disk: KeptDisk, secrets: Secrets): string[] {
  const { name, image, file, entrypoint, user, working_dir: directory, volumes = [] } = container;
  // Withheld files are mounted, so that no secret gets into the kept folder.
  const withheld = volumes.flatMap((mount) => {
    if (mount.type !== "bind") return [];
    if (resolve(mount.source) === "/dev/null") return ["-v", `/dev/null:${mount.target}`];
    const folder = join("/", keptPath(disk.root, resolve(mount.source)));
    return disk.withheld.flatMap(({ path, source }) => {
      const inner = relative(folder, join("/", path));
      return inner.split("/")[0] === ".."
        ? []
        : ["-v", `${source}:${join(mount.target, inner)}:ro`];
    });
  });
  const texts = container.files ?? [];
  const words = [
    ...withheld,
    ...Object.entries(disk.environment).flatMap((entry) =>
      entry[0] === "PATH" ? [] : ["-e", entry.join("=")],
    ),
    ...Object.entries(container.environment ?? {}).flatMap((entry) => ["-e", entry.join("=")]),
    ...(user ? ["-u", user] : []),
    ...(container.group_add ?? []).flatMap((group) => ["--group-add", group]),
    ...(directory ? ["-w", directory] : []),
    ...(entrypoint ? ["--entrypoint", entrypoint[0] ?? ""] : []),
    image,
    ...(entrypoint?.slice(1) ?? []),
    ...disk.args,
  ];
  const copy = (source: string, target: string): string[] => {
    const kept = keptPath(disk.root, source);
    const found = disk.files.find(({ path }) =>
      join("/", path, "/").startsWith(join("/", kept, "/")),
    );
    const from = found?.path === kept && found.content !== null ? kept : `${kept}/.`;
    return found ? [`${command("docker", "cp", "-a", `./${from}`)} "$id":${literal(target)}`] : [];
  };
  const layers = keptPath(disk.root, `${CONTAINER_FOLDERS.layers}/${name}`);
  return [
    ...(file ? [command("docker", "load", "-i", resolve(file))] : []),
    // These texts may be secrets, so they too stay out of the kept folder.
    ...texts.map(
      ({ content, mode = 0o444 }, i) =>
        `text${i}=$(mktemp) && printf %s ${quoted(content, secrets)} >"$text${i}" && chmod ${(mode | 0o444).toString(8)} "$text${i}"`,
    ),
    `id=$(docker create -P ${texts.map(({ target }, i) => `-v "$text${i}":${literal(target)}:ro `).join("")}${words.map((word) => quoted(word, secrets)).join(" ")})`,
    // Folders would replace the owners and modes of the image, and Docker provides those three files itself.
    `(cd ${literal(layers)}/* && find . ! -type d | grep -Ev '^./etc/(hosts|hostname|resolv.conf)$' | tar -cT -) | docker cp - "$id":/`,
    ...volumes.flatMap((mount) => {
      if (mount.type === "tmpfs") return [];
      return copy(
        resolve(mount.type === "bind" ? "." : CONTAINER_FOLDERS.volumes, mount.source),
        mount.target,
      );
    }),
    'docker start -a "$id"',
  ];
}

const command = (...words: string[]): string => words.map(literal).join(" ");

/** Quotes a word. If it ends in a path of the host, it then leads to the copy. */
function movedWord(word: string, disk: KeptDisk, secrets: Secrets): string {
  const real = secrets.reveal(word);
  const [, head = "", given] = /^(.*=)?(\/.+|\.\.(?:\/.*)?)$/s.exec(real) ?? [];
  const moved = given === undefined ? null : movedPath(given, disk);
  if (moved === null) return quoted(word, secrets);
  const names = new Set(secrets.split(word).flatMap(({ name }) => name ?? []));
  const path = quoted(secrets.conceal(moved, names), secrets);
  if (word.startsWith(head)) return (head && quoted(head, secrets)) + path;
  // The text before the path is from .env, so the shell must cut it out.
  return `"$(word=${quoted(word, secrets)}; printf %s "\${word%=*}")"=${path}`;
}

/** Null if the path can stay. */
function movedPath(given: string, { root, directory, files }: KeptDisk): string | null {
  const whole = resolve(root, directory, given);
  const kept = keptPath(root, whole);
  const isAbsolute = given.startsWith("/");
  const isOuter = kept.startsWith("_root/");
  if (!isAbsolute && !isOuter) return null;
  // The host has changed nothing there, so the real path serves. It may also be no file, but the prefix of a URL.
  if (isOuter && !files.some(({ path }) => `${path}/`.startsWith(join(kept, "/"))))
    return !isAbsolute && existsSync(whole) ? whole : null;
  return `./${relative(join("/", directory), join("/", kept))}${given.endsWith("/") ? "/" : ""}`;
}

/** Quotes a text so that it survives `printable`. */
function literal(text: string): string {
  return [...quoteWord(text)]
    .map((character) => {
      if (printable(character) === character) return character;
      if (character === "\n") return `'${LINE_BREAK.use}'`;
      const octal = [...Buffer.from(character)].map((byte) => `\\${byte.toString(8)}`).join("");
      return `'"$(printf '${octal}')"'`;
    })
    .join("");
}

function quoted(word: string, secrets: Secrets): string {
  const parts = secrets
    .split(word)
    .map(({ text, name }) => (name === undefined ? literal(text) : `"${text}"`));
  return parts.join("") || "''";
}

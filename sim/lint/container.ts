import { type DockerCommand, parseDocker } from "../../core/models/container/index.js";
import { parseScript } from "../../core/models/shell/index.js";
import { parseUnitFile, type UnitOption } from "../../core/models/systemd/index.js";

/** A common mistake in a unit that runs or announces a container. */
export interface ContainerTrap {
  readonly line: number;
  readonly message: string;
}

/**
 * Finds common mistakes in units with docker and in their sidekicks, which systemd accepts. Each one is
 * a scenario under `scenarios/service`.
 */
export function containerTraps(name: string, text: string): ContainerTrap[] {
  const options = parseUnitFile(text, name).options.filter(({ section }) => section === "Service");
  const last = (key: string) => options.filter((option) => option.key === key).at(-1)?.value ?? "";
  const before = options.filter(({ key }) => key === "ExecStartPre").flatMap(dockerCommands);
  const traps: ContainerTrap[] = [];
  for (const option of options.filter(({ key }) => key === "ExecStart")) {
    const { line } = option;
    for (const { command } of dockerCommands(option)) {
      if (command.command !== "run") continue;
      const { name: container, detach } = command;
      if (detach && !/^(oneshot|forking)$/.test(last("Type"))) {
        const message =
          "found docker run -d, which ends as soon as the container runs, and so does the service. Remove -d.";
        traps.push({ line, message });
      }
      const removes = before.some(
        (pre) => pre.command.command === "rm" && pre.command.names.includes(container ?? ""),
      );
      if (container !== null && !removes) {
        const message = `found the fixed name ${container}. After a power loss the old container still has it, and docker run fails. Add ExecStartPre=-/usr/bin/docker rm -f ${container} before it.`;
        traps.push({ line, message });
      }
    }
    traps.push(...shortTtls(option));
  }
  const pull = before.find(({ command }) => command.command === "pull");
  if (pull !== undefined && last("TimeoutStartSec") === "" && last("TimeoutSec") === "") {
    const message =
      "found docker pull within the start timeout. systemd kills it after 90 s and starts again. Set TimeoutStartSec=0.";
    traps.push({ line: pull.line, message });
  }
  return traps;
}

interface OnLine {
  readonly line: number;
  readonly command: DockerCommand;
}

/** The docker commands in one line of a unit. */
function dockerCommands(option: UnitOption): OnLine[] {
  return programsOf(option).flatMap((argv) => {
    const line = isProgram(argv, "docker") ? parseDocker(argv.slice(1)) : null;
    return line?.kind === "command" ? [{ line: option.line, command: line.command }] : [];
  });
}

/** Finds loops that renew a key later than it expires. */
function shortTtls(option: UnitOption): ContainerTrap[] {
  const [argv] = programsOf(option);
  const script = argv?.at(-1);
  if (argv === undefined || script === undefined || argv[1] !== "-c") return [];
  if (!isProgram(argv, "sh") && !isProgram(argv, "bash")) return [];
  const programs = programsIn(script);
  const sleeps = programs.flatMap((each) =>
    isProgram(each, "sleep") && /^\d+$/.test(each[1] ?? "") ? [Number(each[1])] : [],
  );
  const pause = sleeps.reduce((sum, seconds) => sum + seconds, 0);
  return programs.flatMap((each) => {
    const at = each.findIndex((arg) => /^--?ttl(=|$)/.test(arg));
    const ttl = Number(each[at]?.split("=")[1] ?? each[at + 1]);
    if (!isProgram(each, "etcdctl") || at < 0 || !(ttl <= pause)) return [];
    const message = `found a TTL of ${ttl} s for a key that is renewed every ${pause} s. Use a TTL longer than the loop takes.`;
    return [{ line: option.line, message }];
  });
}

function programsOf({ value }: UnitOption): readonly (readonly string[])[] {
  return programsIn(value.replace(/^[-@:+!]*/, ""));
}

/** The commands in a text, parsed by the rules of a shell. */
function programsIn(text: string): readonly (readonly string[])[] {
  const script = parseScript(text);
  return script.ok ? script.code.flatMap((each) => (each.op === "run" ? [each.argv] : [])) : [];
}

function isProgram([path = ""]: readonly string[], name: string): boolean {
  return path.slice(path.lastIndexOf("/") + 1) === name;
}

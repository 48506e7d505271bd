/** Tells from a host's config, and without a run, whether it starts etcd. */
import { classifyUserData, parseCloudConfig } from "../../core/models/cloudconfig/index.js";
import type { FirstBoot } from "../../core/models/ignition/index.js";

export interface Configured {
  readonly cloudConfig: string;
  readonly oemConfig?: string | undefined;
  readonly ignition?: FirstBoot | undefined;
}

const UNIT = /^etcd(?:2|-member)?\.service$/;

/**
 * Its program, unit or image. A script can start it in countless ways, and a quorum that is assumed does less harm than
 * one that is overlooked. So each of these counts, unless it is known to be harmless.
 */
const MENTION =
  /(?<![\w.-])etcd(?:2|-member|-wrapper|-amd64|-arm64|-v?\d+\.[\d.]+)?(?:\.service)?(?![\w./-])/;

const COMMENT = /^[#;].*|\s#\s.*/;
/** A key of a unit that neither runs nor pulls in anything. Variables of scripts are seldom written like this. */
const PASSIVE_KEY =
  /^(?!Exec|Environment\b|(?:Wants|Requires|BindsTo|Upholds|Image)\b)[A-Z][a-z]\w* *=/;
const BEFORE_PROGRAM =
  /^\s*(?:Exec\w+ *= *[-@+!:]*)?(?:(?:sudo|if|then|do|until|while|!) +|\S*sh -\w*c ['"])*(?:\/\S*\/)?/;

const HARMLESS_COMMANDS = [
  /^(?:echo|printf|logger|grep|test|\[+|cd|mkdir|rm|chown|chmod|useradd|groupadd|curl|wget|journalctl) /,
  /^systemctl (?:-\S+ )*(?:stop|disable|mask|status|is-\w+) /,
  // Its clients, also from its image. One in quotes may be the health check of a member.
  /^[^'"]*\betcd[cu]tl\b/,
];

/** Its addresses and folders, and the options that make a program its client. */
const HARMLESS_WORDS =
  /https?:\/\/\S+|\betcd:\d{4}|\/(?:var\/lib|var\/log|run|ssl|pki|etc)\/etcd2?|(?:(?:backend|store|host)=|-(?:backend|store) )etcd(?![\w:-])/gi;

/** The lines of a unit, a script or a YAML file, joined where they continue, without comments and passive keys. */
export const activeLines = (text: string): string[] =>
  text
    .replace(/\\\r?\n/g, " ")
    .split("\n")
    .map((line) => line.trim().replace(COMMENT, ""))
    .filter((line) => !PASSIVE_KEY.test(line));

/** The commands of a unit or a script that may start a server. */
export const commandsIn = (text: string): string[] =>
  activeLines(text)
    .flatMap((line) => line.split(/[;&|]/))
    .filter(
      (command) =>
        !HARMLESS_COMMANDS.some((pattern) => pattern.test(command.replace(BEFORE_PROGRAM, ""))),
    );

const textStarts = (text: string): boolean =>
  text.includes("etcd") &&
  commandsIn(text).some((command) => MENTION.test(command.replace(HARMLESS_WORDS, "")));

export const isUnitOrScript = (path: string, text: string): boolean =>
  text.startsWith("#!") || /\/systemd\/|\.sh$/.test(path);

/** Files that are neither units nor scripts can name an image: a static pod, a Compose file, or variables. */
function fileStarts(path: string, text: string): boolean {
  if (isUnitOrScript(path, text)) return textStarts(text);
  return text.split("\n").some((line) => /image\w*"?[:=]/i.test(line) && textStarts(line));
}

function userDataStarts(text: string): boolean {
  if (!text.includes("etcd")) return false;
  if (classifyUserData(text) === "script") return textStarts(text);
  const config = parseCloudConfig(text, "");
  if (!config.ok) return true;
  const { coreos, writeFiles } = config.value;
  const own = coreos.units.filter(({ name }) => UNIT.test(name));
  const isOff = ({ mask, command }: (typeof own)[number]): boolean => mask || command === "stop";
  // An operator may start a member that is only set up.
  const isSetUp = [coreos.etcd, coreos.etcd2].some((options) => options.size > 0);
  return (
    (own.length === 0 ? isSetUp : !own.every(isOff)) ||
    coreos.units.some(
      (unit) => !isOff(unit) && [unit, ...unit.dropIns].some(({ content }) => textStarts(content)),
    ) ||
    writeFiles.some((file) => fileStarts(file.path, file.content))
  );
}

export const enabledUnits = ({ links, presets }: FirstBoot): string[] => [
  ...Object.keys(presets).filter((name) => presets[name]),
  ...Object.keys(links).flatMap((path) => path.split(".wants/")[1] ?? []),
];

function firstBootStarts(boot: FirstBoot): boolean {
  return (
    enabledUnits(boot).some((name) => UNIT.test(name)) ||
    Object.entries(boot.files).some(([path, text]) => fileStarts(path, text))
  );
}

/** The hosts of a group follow each other, and have one config. */
let last: Configured & { readonly starts: boolean } = { cloudConfig: "", starts: false };

/** Whether a unit, a container or a script of a host's config starts etcd. */
export function runsEtcd({ cloudConfig, oemConfig, ignition }: Configured): boolean {
  if (
    cloudConfig !== last.cloudConfig ||
    oemConfig !== last.oemConfig ||
    ignition !== last.ignition
  ) {
    const starts =
      [cloudConfig, oemConfig ?? ""].some(userDataStarts) ||
      (ignition !== undefined && firstBootStarts(ignition));
    last = { cloudConfig, oemConfig, ignition, starts };
  }
  return last.starts;
}

/** Tells from a host's config, and without a run, whether it starts etcd. */
import { classifyUserData, parseCloudConfig } from "../../core/models/cloudconfig/index.js";
import type { FirstBoot } from "../../core/models/ignition/index.js";

interface Configured {
  readonly cloudConfig: string;
  readonly oemConfig?: string | undefined;
  readonly ignition?: FirstBoot | undefined;
}

const NAME = "etcd(?:2|-member)?";
const UNIT = new RegExp(`^${NAME}\\.service$`);

/** The lines of units and scripts that start it. Its clients, addresses, users and folders do not. */
const STARTS = [
  `^(?:Wants|Requires|BindsTo)=(?:.* )?${NAME}\\.service`,
  `\\bsystemctl\\b.*\\b(?:start|restart|enable)\\b[^;&|]* ${NAME}(?![\\w-])`,
  `(?:^(?:Exec\\w+=[-@+!]*)?|[;&|] *|-c ['"]|\\b(?:exec|nohup|then|do) )(?:/\\S*/)?etcd(?:2|-wrapper)?(?![^\\s'"])`,
  // Its image, or its program in another one.
  `(?:^Image=|\\b(?:docker|podman|rkt) .*\\b(?:run|create) )(?!.*etcdctl)(?:.* )?(?:[\\w.:-]+/|/\\S*bin/)*etcd(?:[:@]\\S+)?(?![^\\s'"])`,
  "^Environment=.*=[\\w.:-]+/(?:[\\w-]+/)*etcd[:@]",
].map((source) => new RegExp(source));

function textStarts(text: string): boolean {
  return text
    .replace(/\\\n/g, " ")
    .split("\n")
    .filter((line) => line.includes("etcd"))
    .map((line) => line.trim().replace(/^(?:[#;]|Description=).*|\s#\s.*/, ""))
    .some((line) => STARTS.some((pattern) => pattern.test(line)));
}

const fileStarts = (path: string, text: string): boolean =>
  (text.startsWith("#!") || /\/systemd\/|\.sh$/.test(path)) && textStarts(text);

function userDataStarts(text: string): boolean {
  if (!text.includes("etcd")) return false;
  if (classifyUserData(text) === "script") return textStarts(text);
  const config = parseCloudConfig(text, "");
  // A quorum that is assumed does less harm than one that is overlooked.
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

function firstBootStarts({ files, links, presets }: FirstBoot): boolean {
  const enabled = [
    ...Object.keys(presets).filter((name) => presets[name]),
    ...Object.keys(links).flatMap((path) => path.split(".wants/")[1] ?? []),
  ];
  return (
    enabled.some((name) => UNIT.test(name)) ||
    Object.entries(files).some(([path, text]) => fileStarts(path, text))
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

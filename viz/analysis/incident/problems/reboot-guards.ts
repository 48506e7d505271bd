import { isFileCommand, isSystemctl, sourceOf } from "../../../../core/host/index.js";
import { parseCloudConfig } from "../../../../core/models/cloudconfig/index.js";
import { isVolatile } from "../../../../core/models/ignition/index.js";
import { parseScript } from "../../../../core/models/shell/index.js";
import { fieldsOf, textOf } from "../../../../core/view/index.js";
import type { Timeline } from "../../timeline/index.js";
import { specOf, unitSetting, unitTexts } from "../settings.js";

const PATH_CONDITION =
  /^(?:Condition|Assert)(?:PathExists|PathIsDirectory|DirectoryNotEmpty|FileNotEmpty)/;

/** Conditions that are not modelled, and that can differ in the next boot. */
const OTHER_CONDITION =
  /^(?:Condition|Assert)(?:FirstBoot|KernelCommandLine|KernelVersion|NeedsUpdate|Security|ControlGroupController|OSRelease|Path|File)/;

const WRITES_NO_FILE = /^(?:true|false|:|echo|printf|set|exit|sleep|sync|logger)$/;

/** Something in a command line that is not modelled. */
interface Unknown {
  readonly name: string;
  /** Its result may decide whether a script goes on. */
  readonly decides: boolean;
}

/** Names what is not modelled and may keep a unit from rebooting a real host again. Null if there is no such thing. */
export function unknownGuardOf(timeline: Timeline, host: string, unit: string): string | null {
  const options = unitTexts(timeline, host).flatMap((text) => text.options);
  const keys = [...new Set(options.map(({ key }) => key))];
  const valuesOf = (key: string) => unitSetting(timeline, host, unit, key);
  const other = keys.find(
    (key) => OTHER_CONDITION.test(key) && !PATH_CONDITION.test(key) && valuesOf(key).length > 0,
  );
  if (other !== undefined) return `${other}=`;

  const files = filesOf(timeline, host);
  const unknownsOf = (line: string) => unknownsIn(files, line.replace(/^[-+!:@]+/, ""), 0);
  const own = keys
    .filter((key) => key.startsWith("Exec"))
    .flatMap(valuesOf)
    .flatMap(unknownsOf);
  const decider =
    valuesOf("ExecCondition").flatMap(unknownsOf)[0] ?? own.find(({ decides }) => decides);
  if (decider !== undefined) return decider.name;

  const paths = keys
    .filter((key) => PATH_CONDITION.test(key))
    .flatMap(valuesOf)
    .map((value) => value.replace(/^[|!\s]+/, ""))
    .filter((path) => !isVolatile(path));
  if (paths.length === 0) return null;
  const earlier = ["After", "Requires"].flatMap(valuesOf).flatMap((value) => value.split(/\s+/));
  const ofOthers = [
    ...earlier.flatMap((name) => unitSetting(timeline, host, name, "ExecStart")),
    ...options
      .filter(
        ({ key, value }) => key.startsWith("Exec") && paths.some((path) => value.includes(path)),
      )
      .map(({ value }) => value),
  ];
  return (own[0] ?? ofOthers.flatMap(unknownsOf)[0])?.name ?? null;
}

function filesOf(timeline: Timeline, host: string): Map<string, string> {
  const spec = specOf(timeline, host);
  const ofIgnition = Object.entries(fieldsOf(fieldsOf(spec.ignition).files));
  const files = new Map(ofIgnition.map(([path, text]) => [path, String(text)]));
  const config = parseCloudConfig(textOf(spec, "cloudConfig"), host);
  if (config.ok) for (const { path, content } of config.value.writeFiles) files.set(path, content);
  return files;
}

/** Scripts can call themselves. */
const DEPTH_MAX = 4;

function unknownsIn(files: Map<string, string>, text: string, depth: number): Unknown[] {
  const script = parseScript(text);
  if (!script.ok) return [{ name: `a script with ${script.found}`, decides: false }];
  const branches = script.code.some(({ op }) => op !== "run");
  const unknowns = script.code.flatMap((instruction): Unknown[] => {
    if (instruction.op !== "run") return [];
    const argv = instruction.argv.slice(instruction.argv[0] === "exec" ? 1 : 0);
    const source = depth < DEPTH_MAX ? sourceOf({ files }, argv) : null;
    if (source !== null) return unknownsIn(files, source.text, depth + 1);
    const name = argv[0]?.split("/").at(-1) ?? "";
    const isKnown = isFileCommand(argv) || isSystemctl(name) || WRITES_NO_FILE.test(name);
    return isKnown ? [] : [{ name: `\`${name}\``, decides: branches }];
  });
  const redirects = />\s*(?!\/dev\/)[/"'$%]/.test(text);
  return redirects ? [...unknowns, { name: "a redirection", decides: false }] : unknowns;
}

import { isIP } from "node:net";
import { splitTarget } from "../access.js";
import { shlexWords } from "../ansible/index.js";
import { type Problems, quoted, type Spot } from "../problems.js";
import { findColumns, HOST_COLUMNS } from "../table/index.js";
import type { Groups } from "./groups.js";

const SECTION = /^\[([A-Za-z_][\w.-]*)(?::(vars|children|hosts))?\]\s*(?:[#;].*)?$/;
const WORD = /(?:[^\s"']|"(?:[^"\\]|\\.)*"|'[^']*')+/g;
const unquoted = (text: string): string => text.replace(/^(["'])(.*)\1$/, "$2");

/** The mark of an item in YAML or Markdown, and the prefix of `kubectl get nodes -o name`. */
const BULLET = /^(?:[-*•]|\d+[.)])\s+|^node\//;

/** The lines that are neither empty nor comments, with their numbers. */
export function linesOf(text: string): (readonly [line: string, number: number])[] {
  return text.split("\n").flatMap((whole, i) => {
    const line = whole.trim();
    return /^(?:$|[#;]|---$|\.\.\.$)/.test(line) ? [] : [[line, i + 1] as const];
  });
}

function wordsOf(line: string): readonly string[] {
  const all: readonly string[] = line.replace(BULLET, "").match(WORD) ?? [];
  const comment = all.findIndex((word) => word.startsWith("#"));
  return comment < 0 ? all : all.slice(0, comment);
}

/** Whether a line can be one of a plain list. */
export function isListLine(line: string): boolean {
  const names = wordsOf(line).filter((word) => !word.includes("="));
  return names.length <= 2 && names.every((word) => !/[,;|]/.test(word));
}

/** Such as `NAME  IP`, above aligned columns. */
function isHeader(line: string): boolean {
  const words = wordsOf(line);
  return words.length === 2 && findColumns(words, HOST_COLUMNS).has("address");
}

/** Reads a plain list, or Ansible's INI format, of which a list is the simplest case. */
export function readLines(text: string, groups: Groups, problems: Problems): void {
  let [group, part] = ["ungrouped", "hosts"];
  for (const [i, [line, number]] of linesOf(text).entries()) {
    if (problems.isFull || (i === 0 && isHeader(line))) continue;
    const section = SECTION.exec(line);
    if (section !== null) {
      [group, part] = [section[1] ?? "", section[2] ?? "hosts"];
      groups.group(group);
    } else if (part === "vars") {
      const [, key = "", value = ""] = /^([^=\s]*)\s*=\s*(.*?)(?:\s+[#;].*)?$/.exec(line) ?? [];
      groups.group(group).vars[key] = unquoted(value);
    } else if (part === "children") groups.group(group).children.push(line.replace(/\s.*/, ""));
    else readHost(line, group, groups, () => ({ line: number, column: 1 }), problems);
  }
}

function readHost(
  line: string,
  group: string,
  groups: Groups,
  spot: Spot,
  problems: Problems,
): void {
  const words = wordsOf(line);
  const pairs = words.flatMap((word) => {
    const at = word.indexOf("=");
    const value = word.slice(at + 1);
    return at < 0 ? [] : [[word.slice(0, at), shlexWords(value)?.[0] ?? value] as const];
  });
  const vars = Object.fromEntries(pairs);
  const [first, second, ...more] = words.filter((word) => !word.includes("=")).map(unquoted);
  if (first === undefined || more.length > 0) {
    const found = first === undefined ? "a line without a host" : `${more.length + 2} words`;
    const advice = "Write one host on each line.";
    problems.refuse(spot, "E_INVENTORY_VALUE", found, "[NAME] [USER@]HOST[:PORT]", advice);
  } else if (second === undefined) groups.add(group, first, vars, spot);
  else {
    if (first !== second && shapeOf(first) === shapeOf(second)) {
      const found = `${quoted(first)} and ${quoted(second)}, which could be two hosts`;
      const advice =
        "They are read as the name and the address of one. Write one host on each line, or NAME ansible_host=ADDRESS.";
      problems.warn(spot, "E_INVENTORY_VALUE", found, "one host", advice);
    }
    // /etc/hosts has the address first.
    const isSwapped = isTarget(first) && !isTarget(second);
    const [name, target] = isSwapped ? [second, first] : [first, second];
    const { address, user, port } = splitTarget(target);
    const own = { ...(user && { ansible_user: user }), ...(port && { ansible_port: port }) };
    groups.add(
      group,
      name,
      { ansible_host: address, orrery_target: `${address} ${port || 22}`, ...own, ...vars },
      spot,
    );
  }
}

const shapeOf = (word: string): string => word.replace(/\d+/g, "0");

const isTarget = (word: string): boolean => /[@:]/.test(word) || isIP(word) !== 0;

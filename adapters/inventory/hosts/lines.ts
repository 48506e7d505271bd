import { isIP } from "node:net";
import type { Problems, Spot } from "../problems.js";
import type { Groups } from "./groups.js";
import { splitTarget } from "./host.js";

const SECTION = /^\[([A-Za-z_][\w.-]*)(?::(vars|children|hosts))?\]\s*(?:[#;].*)?$/;
const WORD = /(?:[^\s"']|"[^"]*"|'[^']*')+/g;
const unquoted = (text: string): string => text.replace(/^(["'])(.*)\1$/, "$2");

/** Reads a plain list, or Ansible's INI format, of which a list is the simplest case. */
export function readLines(text: string, groups: Groups, problems: Problems): void {
  let [group, part] = ["ungrouped", "hosts"];
  for (const [index, whole] of text.split("\n").entries()) {
    const line = whole.trim();
    if (line === "" || /^[#;]/.test(line) || problems.isFull) continue;
    const section = SECTION.exec(line);
    if (section !== null) {
      [group, part] = [section[1] ?? "", section[2] ?? "hosts"];
      groups.group(group);
    } else if (part === "vars") {
      const [, key = "", value = ""] = /^([^=\s]*)\s*=\s*(.*?)(?:\s+[#;].*)?$/.exec(line) ?? [];
      groups.group(group).vars[key] = unquoted(value);
    } else if (part === "children") groups.group(group).children.push(line.replace(/\s.*/, ""));
    else readHost(line, group, groups, () => ({ line: index + 1, column: 1 }), problems);
  }
}

function readHost(
  line: string,
  group: string,
  groups: Groups,
  spot: Spot,
  problems: Problems,
): void {
  const all: readonly string[] = line.match(WORD) ?? [];
  const comment = all.findIndex((word) => word.startsWith("#"));
  const words = comment < 0 ? all : all.slice(0, comment);
  const pairs = words.flatMap((word) => {
    const at = word.indexOf("=");
    return at < 0 ? [] : [[word.slice(0, at), unquoted(word.slice(at + 1))] as const];
  });
  const vars = Object.fromEntries(pairs);
  const [first, second, ...more] = words.filter((word) => !word.includes("=")).map(unquoted);
  if (first === undefined || more.length > 0) {
    const found = first === undefined ? "a line without a host" : `${more.length + 2} words`;
    const advice = "Write one host on each line.";
    problems.refuse(spot, "E_INVENTORY_VALUE", found, "[NAME] [USER@]HOST[:PORT]", advice);
  } else if (second === undefined) groups.add(group, first, vars, spot);
  else {
    // /etc/hosts has the address first.
    const isSwapped = isTarget(first) && !isTarget(second);
    const [name, target] = isSwapped ? [second, first] : [first, second];
    const { address, user, port } = splitTarget(target);
    const own = { ...(user && { ansible_user: user }), ...(port && { ansible_port: port }) };
    groups.add(group, name, { ansible_host: address, ...own, ...vars }, spot);
  }
}

const isTarget = (word: string): boolean => /[@:]/.test(word) || isIP(word) !== 0;

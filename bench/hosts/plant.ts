/**
 * Plants mistakes mechanically in the models of hosts, so that nobody chooses them with the search in mind. One bundle has all of them,
 * each behind a switch. The switch is only asked where the mistake would make a difference, so a correct run also tells which
 * mistakes it would have met.
 */
import { readFileSync } from "node:fs";
import { relative } from "node:path";
import type { Plugin } from "esbuild";

const ROOT = new URL("../..", import.meta.url).pathname;

/** The models of updates, locks, systemd and fleet. */
const MODELS =
  /core\/(?:models\/(?:update|systemd|fleet)\/|host\/daemons\/(?:locksmithd|fleetd|updaters))/;

const GUARD = /^( +if \()(.*)(\) (?:return\b.*|continue);)$/;
const TIMER = /^( +(?:if \(.*\) )?)((?:arm|disarm)\w*\(.*\));$/;
const STORE = /^( +(?:if \(.*\) )?)((?:\w+\.)+\w+) = ([\w."]+);$/;

/** @param isPlanted - writes the question to the switch of a new mistake */
function withSwitches(line: string, isPlanted: (kind: string) => string): string {
  const [, head, condition, tail] = GUARD.exec(line) ?? [];
  if (condition !== undefined) return `${head}(${condition}) && !${isPlanted("guard")}${tail}`;
  const [, before, call] = TIMER.exec(line) ?? [];
  if (call !== undefined) return `${before}${isPlanted("timer")} || ${call};`;
  const [, start, field, value] = STORE.exec(line) ?? [];
  if (field === undefined) return line;
  return `${start}(${field} !== ${value} && ${isPlanted("store")}) || (${field} = ${value});`;
}

/** Mistakes have names such as `models/update/engine.ts:120 guard`. The bundle calls `globalThis.isPlanted` with them. */
export const PLANTER: Plugin = {
  name: "planter",
  setup({ onLoad }) {
    onLoad({ filter: MODELS }, ({ path }) => {
      const file = relative(`${ROOT}core`, path);
      const lines = readFileSync(path, "utf8")
        .split("\n")
        .map((line, i) =>
          withSwitches(line, (kind) => `globalThis.isPlanted("${file}:${i + 1} ${kind}")`),
        );
      return { contents: lines.join("\n"), loader: "ts" };
    });
  },
};

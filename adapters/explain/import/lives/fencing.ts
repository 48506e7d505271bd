import type { Writers } from "../changes/index.js";
import type { Kept } from "../series.js";
import { factOf, sampleOf } from "./nodes.js";

const FENCING = /^(?:fenced|fencing|stonith)\W*$/i;

/** A fact `node.fenced` for the lines about fencing that name another host. */
export function fencingFacts(logs: readonly (readonly [string, Writers])[]): Kept[] {
  const hosts = new Set(logs.map(([host]) => host));
  return logs.flatMap(([host, { programs }]) =>
    [...programs.values()]
      .flatMap(({ series }) => [...series.values()])
      .filter(({ words }) => words.some((word) => FENCING.test(word)))
      .flatMap(({ runs }) => runs.all)
      .flatMap((run) => {
        const words = run.entry.message.match(/[\w.-]*\w/g);
        const node = words?.find((word) => word !== host && hosts.has(word));
        return node === undefined ? [] : [factOf("node.fenced", sampleOf(run, 0, true), { node })];
      }),
  );
}

import { createRequire } from "node:module";
import { inspect } from "node:util";
import type { Probe } from "../../runs/index.js";
import type { Tap } from "./tap.js";
import { turn } from "./turn.js";

const NOTE = "orrery.probe";
const FORMAT = { depth: 3, breakLength: Infinity, compact: true, customInspect: false } as const;

function textOf(evaluate: () => unknown): string {
  try {
    return `= ${inspect(evaluate(), FORMAT)}`;
  } catch (error) {
    return `threw ${error}`;
  }
}

/** Sets breakpoints whose condition notes a value and never stops. Returns a function that removes them. */
export function setProbes(probes: readonly Probe[], tap: Tap): () => void {
  const { Session } = createRequire(import.meta.url)(
    "node:inspector",
  ) as typeof import("node:inspector");
  const session = new Session();
  session.connect();
  session.on("Debugger.paused", () => session.post("Debugger.resume"));
  session.post("Debugger.enable");
  Reflect.set(globalThis, Symbol.for(NOTE), (index: number, evaluate: () => unknown): void => {
    const { file, line, expression } = probes[index] as Probe;
    if (turn.process !== null)
      tap.add({
        kind: "probe",
        host: turn.process.host,
        text: tap.mask(`${expression} ${textOf(evaluate)}`),
        frames: [`${file}:${line}`],
      });
  });
  // A line can have only one breakpoint.
  for (const { file, line } of new Map(
    probes.map((each) => [`${each.file}:${each.line}`, each]),
  ).values()) {
    const calls = probes.flatMap((each, i) =>
      each.file === file && each.line === line
        ? `globalThis[Symbol.for("${NOTE}")](${i}, () => (${each.expression}))`
        : [],
    );
    const names = [file, encodeURI(file)].map((name) => RegExp.escape(name.replace(/^\.?\//, "")));
    session.post("Debugger.setBreakpointByUrl", {
      urlRegex: `/(?:${names.join("|")})(?:$|\\?)`,
      lineNumber: line - 1,
      condition: calls.join(),
    });
  }
  return () => session.disconnect();
}

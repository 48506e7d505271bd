import { Console } from "node:console";
import { Writable } from "node:stream";
import { secretsOf } from "../../scenario/index.js";
import { SdkOutput } from "./assertions.js";
import { replace, type SimulatedProcess } from "./process.js";

type Stream = "out" | "err";

/** Longest line in a fact, in characters. */
const LINE_MAX = 2000;

/** Tells the properties what a process did. The value is copied, as JSON. */
export function say(process: SimulatedProcess, what: unknown, value?: unknown): void {
  if (typeof what !== "string" || what === "") {
    throw new TypeError('say needs a word first, as in say("issued", 7)');
  }
  const json = JSON.stringify(value, (_, each) => (typeof each === "bigint" ? `${each}` : each));
  process.note("program.said", json === undefined ? { what } : { what, value: json });
}

/** Every JSON text matches. Most other claims don't, which spares them an exception and its stack. */
const MAY_BE_JSON = /^\s*(?:["[{]|(?:true|false|null|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?)\s*$)/;

function parsed(text: string | undefined): unknown {
  if (text === undefined || !MAY_BE_JSON.test(text)) return text;
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/** Takes what a process writes to a standard stream. */
export function print(process: SimulatedProcess, stream: Stream, text: string): void {
  const whole = process.unfinished[stream] + text;
  const lines = whole.split(whole.includes("\r") ? /\r?\n/ : "\n");
  process.unfinished[stream] = (lines.pop() ?? "").slice(0, 1_000_000);
  // A line is masked before it is cut, because a part of a secret would not be recognised.
  const { mask } = secretsOf(process.run.simulation.scenario);
  for (const line of lines) {
    const said =
      stream === "out" && line.startsWith("say ")
        ? /^say (\S+)(?: +(.+))?$/.exec(line.trimEnd())
        : null;
    if (said !== null) say(process, said[1], parsed(said[2]));
    // The frames of a stack depend on the machine and on the version of Node, and logs must not.
    else if (
      !/^\s+(at .*(:\d+:\d+|<anonymous>|index \d+)\)?( \{|,)?|\.\.\. \d+ lines? matching.*)$/.test(
        line,
      )
    ) {
      process.printLine({ stream, text: mask(line).slice(0, LINE_MAX) });
      SdkOutput.takePrinted(process, line);
    }
  }
}

const consoles = new WeakMap<SimulatedProcess, Console>();

function consoleOf(process: SimulatedProcess): Console {
  const known = consoles.get(process);
  if (known !== undefined) return known;
  const [stdout, stderr] = (["out", "err"] as const).map((stream) =>
    Object.assign(new Writable(), { write: (text: string) => print(process, stream, text) }),
  ) as [Writable, Writable];
  const made = new Console({ stdout, stderr, colorMode: false, ignoreErrors: false });
  // Node's own would measure real time.
  const began = new Map<string, number>();
  made.time = (label = "default") => void began.set(label, process.uptime);
  made.timeLog = made.timeEnd = (label = "default") =>
    made.log(`${label}: ${(process.uptime - (began.get(label) ?? 0)) / 1000}ms`);
  consoles.set(process, made);
  return made;
}

/** Turns what a process prints into facts. A line `say WHAT VALUE` is a call of `say`. */
export function installOutput(): void {
  for (const name of Object.keys(Console.prototype)) {
    replace(console, name, (process, ...given: unknown[]) =>
      Reflect.apply(Reflect.get(consoleOf(process), name), undefined, given),
    );
  }
  for (const stream of ["out", "err"] as const) {
    replace(
      process[`std${stream}`],
      "write",
      (own, chunk: string | Uint8Array, ...more: unknown[]) => {
        print(own, stream, typeof chunk === "string" ? chunk : Buffer.from(chunk).toString());
        const callback = more.at(-1);
        if (typeof callback === "function") process.nextTick(callback);
        return true;
      },
    );
  }
}

import { StringDecoder } from "node:string_decoder";
import { programCommandOf } from "../../../core/host/index.js";
import {
  NO_SITE,
  print,
  type SimulatedProcess,
  type Site,
  withSdkVariables,
} from "../runtime/index.js";
import { clocksOf } from "./clocks.js";
import { Files } from "./files.js";
import { functionLines } from "./functions.js";
import type { Imports } from "./instances.js";
import { BEYOND_LIMIT, MAPPED_BYTES_MAX, Mappings } from "./mappings.js";
import type { LoadedProgram, Memory } from "./program.js";
import { signalsOf } from "./signals.js";
import { Sockets } from "./sockets.js";
import { crashIn, siteIn } from "./stack.js";
import { switchesOf } from "./switches.js";
import type { TestSuite } from "./tests.js";
import { waitLines, waitsIn } from "./waits.js";

/** Of the runtime's output, so many characters are searched for a panic. */
const CRASH_CHARS_MAX = 100_000;

/** Starts a Go program in the present turn of its process. Returns the function that frees its memory after its end. */
export function startGo(
  process: SimulatedProcess,
  program: LoadedProgram,
  suite: TestSuite | null,
): () => void {
  // WebAssembly passes addresses with a sign.
  const memory: Memory = (at, size) => Buffer.from(instance.exports.mem.buffer, at >>> 0, size);
  const mappings = new Mappings(process, memory);
  const sockets = new Sockets(process, memory);
  const go = program.createRuntime(globalsOf(process, sockets, mappings));
  const { module = "" } = programCommandOf(process.daemon) ?? {};
  const args = process.argv.slice(2);
  go.argv = [`/opt/${module}`, ...(suite?.start(process, args) ?? args)];
  go.env = { ...withSdkVariables(process, process.env) };

  const decoders = { out: new StringDecoder(), err: new StringDecoder() };
  const write = (fd: number, at: number, size: number): string => {
    const stream = fd === 1 ? "out" : "err";
    const text = decoders[stream].write(memory(at, size));
    print(process, stream, text);
    return text;
  };
  let crash = "";
  const writeOfRuntime = (stack: number): void => {
    const word = (index: number): number => go.mem.getUint32((stack >>> 0) + 8 * index, true);
    const text = write(word(1), word(2), word(3));
    const isCrash = crash !== "" || /^(?:panic|fatal error): /.test(text);
    if (isCrash && crash.length < CRASH_CHARS_MAX) crash += text;
  };
  go.exit = (code) => {
    const error = code === 2 ? crashIn(crash, program) : null;
    process.exit(
      error === null ? { reason: "exit", code: code & 0xff } : { reason: "error", code, error },
    );
  };
  // No timer, socket or file call is left. This event makes Go report the deadlock, with its goroutines.
  process.events.on("beforeExit", () => {
    if (suite?.isWatched) return suite.hang(process, "Deadlock: all goroutines are asleep.");
    go._pendingEvent = { id: 0 };
    go._resume();
  });

  const sites = new Map<number, Site>();
  let latest = NO_SITE;
  let dump: string | null = null;
  const waits = (): string[] => {
    dump = "";
    try {
      go._resume();
    } catch {
      // This is how Go is left, once the process has ended.
    }
    process.isAlive = true;
    return waitLines(waitsIn(dump, program));
  };
  process.stacks = {
    siteOfCall: () => latest,
    waits,
    placeOfFunctions: (names) => placeOfFunctions(names, program),
  };
  const { instance, release } = program.instances.take({
    gojs: whileAlive(process, {
      ...go.importObject.gojs,
      ...clocksOf(process, go),
      "runtime.wasmWrite": writeOfRuntime,
    }),
    orrery: whileAlive(process, {
      ...sockets.imports,
      ...switchesOf(process, (time) => suite?.stalled(time, latest.place)),
      testBegins: (at, size) => suite?.names.push(String(memory(at, size))),
      settles: (code) => suite?.settles(code),
      leftovers: (at, size) => suite?.leftovers(waitsIn(String(memory(at, size)), program)),
      overworked: () => suite?.overworked(process),
      print: write,
      wantsStacks: () => Number(dump !== null),
      stacks(at, size) {
        dump = String(memory(at, size));
        process.isAlive = false;
      },
      caller(at, size) {
        latest = sites.get(at) ?? siteIn(String(memory(at, size)), program);
        sites.set(at, latest);
      },
    }),
  });
  process.note("program.built", { go: program.go, sha256: program.sha256 });
  go.run(instance).catch((error) => process.fail(error, "uncaughtException"));
  return () => {
    // A late callback must not enter the next process.
    go._resume = () => {};
    release();
  };
}

function placeOfFunctions(names: readonly string[], program: LoadedProgram): string {
  const lines = functionLines(program.instances.image);
  const places = names.map((name) => [name, siteIn(`\t${lines.get(name)}`, program).place]);
  const [name, place] = places.find(([, each]) => each !== "") ?? [];
  return name === undefined ? "" : `${place}, in ${name}`;
}

/** All that Go can see of its host. Without `fetch`, net/http uses its own client. */
function globalsOf(process: SimulatedProcess, sockets: Sockets, mappings: Mappings): object {
  const files = new Files(process, mappings);
  const root = (): number => 0;
  return {
    Array,
    Object,
    TextDecoder,
    TextEncoder,
    Uint8Array,
    crypto,
    performance,
    fs: files.calls,
    process: {
      ...files.processCalls,
      pid: process.pid,
      ppid: 1,
      getuid: root,
      geteuid: root,
      getgid: root,
      getegid: root,
      getgroups: () => [],
    },
    orrery: {
      ...sockets.calls,
      ...signalsOf(process),
      hostname: process.host,
      ip: process.address,
      mappedBytesMax: MAPPED_BYTES_MAX,
      munmap: (at: number) => mappings.remove(at),
      exceed: (what: string) => void process.refuse(what, BEYOND_LIMIT),
      refuse: (what: string) => void process.refuse(what),
    },
  };
}

/** A process can end within a call. The exception then leaves Go at once, so that no deferred function runs. */
function whileAlive(process: SimulatedProcess, imports: Imports): Imports {
  const guarded: Imports = {};
  for (const [name, call] of Object.entries(imports)) {
    guarded[name] = (first, second, third) => {
      const result = process.isAlive ? call(first, second, third) : undefined;
      if (process.isAlive) return result;
      throw new Error("the process has ended");
    };
  }
  return guarded;
}

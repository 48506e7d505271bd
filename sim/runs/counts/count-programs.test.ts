import { expect, test } from "vitest";
import { IO_AT_LOAD } from "../../simulation/index.js";
import { ProgramCounter } from "./count-programs.js";

type Logged = Parameters<ProgramCounter["record"]>[0];

const CALL = "tls.connect at agent/index.js:3";
const ERROR = "Error: tls.connect is not simulated";

test.each([
  ["ends with that error", "", { reason: "error", code: 1, error: ERROR }, true],
  ["prints that error and exits", ERROR, { reason: "exit", code: 1 }, true],
  ["ends with another error", "", { reason: "error", code: 1, error: "Error: no db" }, false],
  ["prints that error and is killed", ERROR, { reason: "signal", signal: "SIGKILL" }, false],
])(
  "whether a process needs a real Node if a package is refused a call and it %s",
  (_, text, ending, needs) => {
    const counter = new ProgramCounter(1);
    const record = (kind: string, data: object): void =>
      counter.record({
        kind,
        at: 0,
        host: "web",
        data: { unit: "server", ...data },
      } as unknown as Logged);
    record("program.started", { module: "web.js" });
    record("program.printed", { text: IO_AT_LOAD + CALL });
    record("program.printed", { text });
    record("program.ended", ending);
    expect(counter.beyondEngine).toEqual(needs ? { host: "web", what: CALL } : undefined);
  },
);

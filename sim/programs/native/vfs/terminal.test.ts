import { expect, test } from "vitest";
import { SIG } from "../abi/index.js";
import { Terminal } from "./terminal.js";

function opened(size: ConstructorParameters<typeof Terminal>[0] = { rows: 24, columns: 80 }) {
  const seen = { shown: "", signals: [] as number[] };
  const terminal = new Terminal(size, (_, bytes) => {
    seen.shown += bytes.toString();
  });
  terminal.signal = (signal) => seen.signals.push(signal);
  const type = (keys: string): void => terminal.type(Buffer.from(keys));
  return { terminal, seen, type, read: () => terminal.read(100)?.toString() };
}

test("a line can be edited until Enter, and Ctrl-D ends the input only once", () => {
  const { type, read, seen } = opened();
  type("old\x15one two\x17é\x7fx");
  expect(read()).toBeUndefined();
  type("\r\x04");
  expect([read(), read(), read()]).toEqual(["one x\n", "", undefined]);
  expect(seen.shown).toContain("é\b \bx\n");
});

test("Ctrl-C drops what was typed, and it and a new size send signals", () => {
  const { terminal, type, read, seen } = opened();
  type("rm\rrm\x03");
  terminal.refresh({ rows: 24, columns: 80 });
  terminal.refresh({ rows: 30, columns: 80 });
  expect([read(), seen.signals]).toEqual([undefined, [SIG.SIGINT, SIG.SIGWINCH]]);
});

test("a pipe passes all bytes on", () => {
  const { type, read, seen } = opened(null);
  type("a\x7f\x03\r");
  expect([read(), seen]).toEqual(["a\x7f\x03\r", { shown: "", signals: [] }]);
});

test("a writer waits until the user has got its output", () => {
  const { terminal } = opened();
  terminal.write(Buffer.alloc(1 << 20));
  expect(terminal.write(Buffer.of(1))).toBeNull();
  terminal.refresh({ rows: 24, columns: 80 });
  expect(terminal.write(Buffer.of(1))).toBe(1);
});

import { expect, test } from "vitest";
import type { LogRecord } from "../../../core/kernel/index.js";
import { after } from "../testing/facts.js";
import { Crashes } from "./crashes.js";

type Fact = [kind: string, data: object];

const START: Fact = ["program.started", { module: "app" }];
const ABORT: Fact = ["program.crashed", { signal: "SIGABRT", executable: "worker" }];
const ERROR: Fact = ["program.struck", { by: "fail-at-call" }];
const printed = (...lines: string[]) => lines.map((text): Fact => ["program.printed", { text }]);

function detailAfter(facts: Fact[], allowed: string[] = []) {
  const judge = new Crashes(allowed);
  for (const [kind, data] of [START, ...facts])
    judge.record({ kind, host: "app-1", at: 0, seq: 1, data } as LogRecord);
  return judge.brokenAt(0)?.detail;
}

test.each([
  [["thread 'main' panicked at a.rs:2:5:", "no leader", "note: run with"], "a.rs:2:5: no leader"],
  [["terminate called after throwing an instance of 'E'", "  what():  at"], "'E' what():  at"],
  [["=== ASSERTION FAILED ===", "db.c:9 'n > 0' is not true", "0x12 _assert"], "is not true"],
  [["ready", "saving"], 'its last line was "saving"'],
])("the report of a crash after %j ends in %s", (lines, end) => {
  expect(detailAfter([...printed(...lines), ABORT])?.slice(-end.length)).toBe(end);
});

test.each(["app", "app-1", "worker"])("a crash is allowed by the name %s", (name) => {
  expect(detailAfter([ABORT], [name])).toBeUndefined();
});

test("an injected error excuses an abort, but not one of the next process", () => {
  expect(detailAfter([ERROR, ABORT])).toBeUndefined();
  expect(detailAfter([ERROR, ABORT, START, ABORT])).toBe("app-1 crashed with SIGABRT in worker");
});

test("a native Go program fails with an error of its runtime, but not with a panic of its own", () => {
  const exit: Fact = ["program.ended", { code: 2 }];
  expect(detailAfter([...printed("panic: runtime error: nil"), exit])).toMatch(/error: nil$/);
  expect(detailAfter([...printed("panic: lease lost"), exit])).toBeUndefined();
});

test.each([
  "free(): double free detected in tcache 2",
  "saving...free(): invalid next size (fast)",
  "double free or corruption (!prev)",
  "munmap_chunk(): invalid pointer",
  "corrupted size vs. prev_size while consolidating",
  "corrupted double-linked list",
  "malloc(): corrupted top size",
  "Fatal glibc error: malloc.c:2599 (sysmalloc): assertion failed: (old_top == initial_top (av))",
  "*** stack smashing detected ***: terminated",
  "*** buffer overflow detected ***: terminated",
  "<jemalloc>: size mismatch detected (true size 8 vs input size 64)",
  "src/tcmalloc.cc:333] Attempt to free invalid pointer 0x10",
  "mimalloc: error: double free detected of block 0x10 with size 8",
  "==7==ERROR: AddressSanitizer: heap-use-after-free on address 0x10",
  "a.c:3:9: runtime error: index 4 out of bounds for type 'int [4]'",
])("an injected error does not excuse the abort after %j", (line) => {
  const facts = [ERROR, ...printed("fatal: cannot write", line, "Aborted"), ABORT];
  expect(detailAfter(facts)).toBe(`app-1 crashed with SIGABRT in worker: ${line}`);
});

test.each([
  "PANIC: the log is corrupted",
  "corrupted double-linked list in index.db",
  "aborting to avoid a double free or memory corruption",
  "malloc(): out of memory",
  "realloc(): Invalid argument",
  "fatal: the input sanitizer cannot write",
  "<jemalloc>: Error in malloc(): out of memory",
  "mimalloc: error: unable to allocate memory (64 bytes)",
  "==7==ERROR: AddressSanitizer: out of memory: allocator is trying to allocate 0x10 bytes",
])("an injected error excuses the abort after %j", (line) => {
  expect(detailAfter([ERROR, ...printed(line), ABORT])).toBeUndefined();
});

test("AddressSanitizer fails a run although it exits without a signal", () => {
  const report = printed("==7==ERROR: AddressSanitizer: attempting double-free on 0x10");
  const facts: Fact[] = [ERROR, ...report, ["program.ended", { code: 1 }]];
  expect(detailAfter(facts)).toMatch(/exited with 1: .*double-free/);
});

const SEGFAULT: Fact = ["program.crashed", { signal: "SIGSEGV" }];
const FILE_ERROR: Fact = ["program.file-failed", {}];
const begins = (kind: string, id = 1): Fact => ["fault.begin", { fault: { kind, id } }];
const ENDS: Fact = ["fault.end", { id: 1 }];
const member = (isRemoved: boolean): Fact => ["program.member", { server: "app-1", isRemoved }];

test.each<[string, boolean, Fact[]]>([
  ["a silent SIGSEGV after an error", true, [ERROR, SEGFAULT]],
  ["an announced SIGSEGV after an error", false, [ERROR, ...printed("fatal: no disk"), SEGFAULT]],
  ["a trap after an error", false, [ERROR, ["program.crashed", { signal: "SIGILL" }]]],
  [
    "an abort after a strike without an error",
    true,
    [["program.struck", { by: "pause-at-call" }], ABORT],
  ],
  [
    "an abort after a strike with an error",
    false,
    [["program.struck", { hasFailed: true }], ABORT],
  ],
  ["an abort after an error of the disk", false, [FILE_ERROR, ABORT]],
  ["an abort on a full disk that has refused nothing", true, [begins("disk-full"), START, ABORT]],
  [
    "an abort of the next process on a failing disk",
    false,
    [begins("disk-error"), begins("disk-full", 2), FILE_ERROR, ENDS, START, ABORT],
  ],
  [
    "an abort of the next process on a repaired disk",
    true,
    [begins("disk-error"), begins("partition", 2), FILE_ERROR, ENDS, START, ABORT],
  ],
  [
    "an abort after an error of another unit",
    true,
    [["program.started", { unit: "b" }], ["program.file-failed", { unit: "b" }], ABORT],
  ],
  ["a crash after a file was damaged", false, [["program.file-damaged", {}], SEGFAULT]],
  ["a crash of a removed member", false, [member(true), SEGFAULT]],
  ["a crash of a member that is back", true, [member(true), member(false), SEGFAULT]],
  [
    "a plain exit with 1",
    false,
    [...printed("panic: runtime error: nil"), ["program.ended", { code: 1 }]],
  ],
])("%s fails a run: %s", (_, fails, facts) => {
  expect(detailAfter(facts) !== undefined).toBe(fails);
});

test("the first crash is reported, without what is printed after it", () => {
  expect(detailAfter([...printed("saving", " "), SEGFAULT, ...printed("restarting"), ABORT])).toBe(
    'app-1 crashed with SIGSEGV; its last line was "saving"',
  );
});

test.each([
  [2, /SIGSEGV: fatal$/],
  [2.1, /last line/],
])("a line is the cause of a crash for 2 s: %d s", (age, detail) => {
  const judge = after(new Crashes([]), [
    [0, "a", ...START],
    [1, "a", "program.printed", { text: "fatal" }],
    [1 + age, "a", ...SEGFAULT],
  ]);
  expect(judge.brokenAt(0)).toMatchObject({
    kind: "always",
    detail: expect.stringMatching(detail),
    claims: [2],
  });
});

const EXIT: Fact = ["program.ended", { reason: "exit", code: 1 }];
const threw = (error: string): Fact => ["program.ended", { reason: "error", code: 1, error }];
const traceback = (error: string): Fact[] =>
  printed(
    "Traceback (most recent call last):",
    '  File "/app/main.py", line 9, in <module>',
    "    sell()",
    '  File "/app/seats.py", line 4, in sell',
    "    assert seats >= 0",
    "           ^^^^^^^^^^",
    error,
  );
const ofNode = (...error: string[]): Fact[] =>
  printed("file:///app/main.mjs:3", "assert(ok);", "^", "", ...error, "}", "", "Node.js v26.1.0");
const OF_NODE = "AssertionError [ERR_ASSERTION]: oversold";

test.each<[string, Fact[], string]>([
  [
    "in the engine of JavaScript",
    [threw("AssertionError: not equal:\n\n1 !== 2\n (app.mjs:3)")],
    "AssertionError: not equal: 1 !== 2 (app.mjs:3)",
  ],
  ["of a native Node, whatever its shell does then", ofNode(OF_NODE, "Error: quoted"), OF_NODE],
  ["of Python", [...traceback("AssertionError"), EXIT], "AssertionError (seats.py:4)"],
  [
    "of a thread of Python",
    [...printed("Exception in thread Thread-1 (sell):"), ...traceback("AssertionError: oversold")],
    "AssertionError: oversold (seats.py:4)",
  ],
  [
    "of a worker of Python",
    [...printed("Process ForkProcess-1:"), ...traceback("AssertionError")],
    "AssertionError (seats.py:4)",
  ],
])(
  "an uncaught AssertionError %s is a crash, unless a fault has let a call fail",
  (_, facts, error) => {
    expect(detailAfter(facts)).toBe(`app-1 failed an assertion: ${error}`);
    expect(detailAfter([ERROR, ...facts])).toBeUndefined();
    expect(detailAfter([ERROR, START, ...facts])).toContain(error);
    expect(detailAfter(facts, ["app"])).toBeUndefined();
  },
);

test.each<[string, Fact[]]>([
  ["another uncaught error", [threw("TypeError: AssertionError is no function")]],
  [
    "another error of a native Node",
    [...ofNode("Error: lease lost", "  [cause]: AssertionError"), EXIT],
  ],
  ["an assertion that Node has only logged", [...printed(OF_NODE), ...ofNode("Error: bye"), EXIT]],
  ["an assertion that Python has only logged", traceback("AssertionError")],
  [
    "an assertion that Python has turned into another error",
    [...traceback("AssertionError"), ...traceback("OSError: no lease"), EXIT],
  ],
  [
    "an orderly exit after a logged assertion",
    [...traceback("AssertionError"), ["program.ended", { reason: "exit", code: 0 }]],
  ],
  ["a line that names the class", [...printed("AssertionError: as expected"), EXIT]],
])("%s is no crash", (_, facts) => {
  expect(detailAfter(facts)).toBeUndefined();
});

test.each([
  [2, true],
  [2.1, false],
])("an exit %d s after a traceback is due to it: %s", (age, isCrash) => {
  const judge = after(new Crashes([]), [
    [0, "a", ...START],
    [1, "a", "program.printed", { text: "Traceback (most recent call last):" }],
    [1, "a", "program.printed", { text: "AssertionError" }],
    [1 + age, "a", ...EXIT],
  ]);
  expect(judge.brokenAt(0) !== null).toBe(isCrash);
});

test("a mistake that V8 raises fails a run, unless a fault has met its process", () => {
  const ended = (error: string): Fact => ["program.ended", { error }];
  const mistake = ended("TypeError: Cannot read properties of undefined (reading 'id')");
  const fault: Fact[] = [
    ["fault.begin", { id: 1 }],
    ["fault.end", { id: 1 }],
  ];
  const served: Fact = ["program.confirmed", { server: "app-1", unit: "client" }];
  expect(detailAfter([mistake])).toMatch(/no fault had struck it: TypeError/);
  expect(detailAfter([ended("TypeError: fetch failed")])).toBeUndefined();
  expect(detailAfter([...fault, served, mistake])).toBeUndefined();
  // A start may stumble over what the fault has left, but a process that has served is past that.
  expect(detailAfter([...fault, START, mistake])).toBeUndefined();
  expect(detailAfter([...fault, START, served, mistake])).toMatch(/TypeError/);
});

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { scratch } from "../../../../bin/testing/program.js";
import { whyNot } from "../../../../property-tests/live/needs.js";
import { reachOf } from "./addon-reach.js";

const { at, file } = scratch();
const SYSTEM_CALL = process.arch === "arm64" ? "svc 0" : "syscall";

test.skipIf(whyNot("cc")).each([
  [
    'int strlen(char *), napi_open_handle_scope(int, char *); int f(char *s) { return napi_open_handle_scope(strlen(s), "open"); }',
    null,
  ],
  ["int unlink(char *); int f(char *s) { return unlink(s); }", "unlink()"],
  ["int never_seen(); int f() { return never_seen(); }", "never_seen()"],
  // The linker stores the second name as the end of the first.
  ["int connect(); int db_connect() { return connect(); }", "connect()"],
  [`void f() { __asm__("${SYSTEM_CALL}"); }`, "system calls"],
])("%s reaches the machine through %s", (code, reach) => {
  execFileSync("cc", ["-w", "-s", "-shared", "-fPIC", "-o", at("a.node"), file("a.c", code)]);
  expect(reachOf(readFileSync(at("a.node")))).toBe(reach);
});

test.skipIf(whyNot("cc"))("a library may do anything, and so may a binary that is cut", () => {
  execFileSync("cc", [
    "-shared",
    "-o",
    at("b.node"),
    file("b.c", ""),
    "-Wl,--no-as-needed",
    "-lresolv",
  ]);
  expect(reachOf(readFileSync(at("b.node")))).toBe("libresolv.so.2");
  expect(reachOf(readFileSync(at("b.node")).subarray(0, 999))).toBe("unknown calls");
});

test.each([
  ["/usr/lib/libSystem.B.dylib /usr/lib/libc++.1.dylib _malloc _napi_open_handle_scope", null],
  ["/usr/lib/libSystem.B.dylib /opt/homebrew/lib/libpq.5.dylib", "libpq.5.dylib"],
  ["_malloc _fopen$DARWIN_EXTSN", "fopen()"],
])("on macOS, the names %s reach the machine through %s", (names, reach) => {
  expect(reachOf(Buffer.from(` ${names} `.replaceAll(" ", "\0")))).toBe(reach);
});

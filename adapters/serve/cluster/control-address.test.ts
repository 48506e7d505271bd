import { expect, test } from "vitest";
import { controlAddress } from "./control-socket.js";

test.each([
  ["darwin", "/tmp/a/control.sock", "/tmp/a/control.sock"],
  ["win32", String.raw`C:\Temp\a\control.sock`, String.raw`\\.\pipe\orrery-C-Temp-a-control.sock`],
  ["win32", "C:/Temp/a/control.sock", String.raw`\\.\pipe\orrery-C-Temp-a-control.sock`],
  ["win32", String.raw`\\.\pipe\mine`, String.raw`\\.\pipe\mine`],
] as const)("on %s the control socket %s is at %s", (platform, path, address) => {
  expect(controlAddress(path, platform)).toBe(address);
});

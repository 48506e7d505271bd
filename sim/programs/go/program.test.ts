import { expect, test } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { BUILT } from "../../go/index.js";
import { loadProgram } from "./program.js";

const { at, file } = scratch();

test("each process has its own globals, and all that Go's script adds", () => {
  file(BUILT.manifest, "{}");
  file(BUILT.wasm, "\0asm\x01\0\0\0");
  file(BUILT.support, 'globalThis.path ??= "added"; globalThis.Go = class { seen = globalThis; };');
  const { createRuntime } = loadProgram(at(BUILT.manifest));
  for (const fs of [1, 2])
    expect(createRuntime({ fs })).toMatchObject({ seen: { fs, path: "added" } });
});

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { scratch } from "../../../../bin/testing/program.js";
import { whyNot } from "../../../../property-tests/live/needs.js";
import "../../../../property-tests/testing/seed.js";
import { Binary } from "./binary.js";
import { tried } from "./lookup.js";
import { Reader } from "./reader.js";
import { build, siteOfFirst } from "./testing/stack.js";

const { folder, at } = scratch();
const FILES = {
  "src/log.c": `#include <stdio.h>
    static void flush(FILE *file) { if (fflush(file)) perror("flush"); }
    void append(void) {
      FILE *file = fopen("data", "a");
      fputs("x", file);
      flush(file);
    }`,
  "main.c": `void append(void);
    int main(void) { append(); }`,
  "app.cc": `#include <fstream>
    #include <thread>
    namespace store { template <class T> struct Log {
      void append(T value) { std::ofstream("data") << value << std::endl; }
    }; }
    int main() { std::thread([] { store::Log<std::string>().append("x"); }).join(); }`,
  "app.rs": `use std::{fs::File, io::Write};
    struct Log<W>(W);
    impl<W: Write> Log<W> { fn append(&mut self) { self.0.write_all(b"x").unwrap(); } }
    fn main() { Log(File::create("data").unwrap()).append(); }`,
};
const CC = "cc -o app main.c src/log.c";
const C_LINES = "src/log.c:2 < src/log.c:6 < main.c:2";
const SPLIT =
  "objcopy --only-keep-debug app app.debug; objcopy -S --add-gnu-debuglink=app.debug app";
const LIBRARY = "mkdir -p lib; cc -shared -fPIC -s -o lib/liblog.so.1 src/log.c";

function siteAfter(command: string, line = "./app") {
  build(folder, FILES, command);
  return siteOfFirst("write data", folder, line);
}

async function expectStack(command: string, stack: string) {
  const frames = stack.split(" < ");
  expect(await siteAfter(command)).toEqual({ place: frames[0], frames });
}

describe.skipIf(whyNot("cc"))("C", () => {
  test.each([
    [CC, "flush < append < main"],
    [`${CC} -O2 -no-pie`, "append < main"],
    [`${CC} -static`, "flush < append < main"],
    [`${CC} -fno-asynchronous-unwind-tables`, "flush < append < main"],
    [`${CC} -s -rdynamic`, "append < main"],
    [`${CC} -g`, C_LINES],
    [`${CC} -O2 -gdwarf-4`, C_LINES],
    [`${CC} -O2 -gdwarf-5 -gz`, C_LINES],
    [`${CC} -g; objcopy --compress-debug-sections=zstd app`, C_LINES],
    [`${CC} -O2 -g -flto -static`, C_LINES],
    ['cc -g -o app "$PWD/main.c" "$PWD/src/log.c"', C_LINES],
    ["cd src; cc -g -o ../app log.c $OLDPWD/main.c", "log.c:2 < log.c:6 < main.c:2"],
    ...["sha1", "none"].flatMap((id): [string, string][] => {
      const cc = `${CC} -g -Wl,--build-id=${id}`;
      return [
        [`${cc}; ${SPLIT}`, C_LINES],
        [`${cc} -rdynamic; ${SPLIT}; ${cc} -O1 -o app.debug`, "append < main"],
      ];
    }),
  ])("%s gives %s", expectStack);

  test("the place is the caller of an installed library", async () => {
    expect(await siteAfter(`${LIBRARY}; cc -o app main.c "$PWD/lib/liblog.so.1"`)).toEqual({
      place: "main",
      frames: ["liblog/append", "main"],
    });
  });

  test("code without any name has addresses", async () => {
    expect((await siteAfter(`${CC} -s`)).place).toMatch(/^app\+0x[\da-f]{4,6}$/);
  });

  test("an executable that was written in the simulation has its names", async () => {
    expect((await siteAfter(CC, "sh -c 'cp app copy; ./copy'")).place).toBe("flush");
  });

  test("a damaged file neither throws nor hangs", async () => {
    build(folder, FILES, `${CC} -g -O2`);
    const whole = readFileSync(at("app"));
    const { elf } = new Binary("app", Reader.of(whole));
    const [start, { size }] = [elf.addressOfSection(".text"), elf.section(".text")];
    const changes = fc.array(fc.tuple(fc.nat(whole.length - 1), fc.nat(255)), {
      maxLength: 200,
      size: "max",
    });
    const survives = fc.property(changes, (changed) => {
      const bytes = Buffer.from(whole);
      for (const [offset, value] of changed) bytes[offset] = value;
      const binary = tried(() => new Binary("app", Reader.of(bytes)));
      for (let address = start; binary && address < start + size; address += 16) {
        expect(binary.ruleAt(address)).toHaveProperty("register");
        // A name whose final zero is damaged runs into the next string, which may be the folder.
        for (const { text } of binary.framesAt(address))
          expect(text.startsWith(folder)).toBe(false);
      }
    });
    await fc.assert(survives, { numRuns: 300 });
  });
});

describe.skipIf(whyNot("c++"))("C++", () => {
  test.each([
    ["c++ -o app app.cc", "store::Log::append < main"],
    ["c++ -g -O2 -o app app.cc", "app.cc:4 < app.cc:6"],
  ])("%s gives %s", expectStack);
});

describe.skipIf(whyNot("rustc"))("Rust", () => {
  test.each([
    ["rustc app.rs", "app::Log::append < app::main"],
    ["rustc app.rs -C symbol-mangling-version=v0", "app::Log::append < app::main"],
    ["rustc app.rs -g", "app.rs:3 < app.rs:4"],
    ["rustc app.rs -g -O", "app.rs:3 < app.rs:4"],
  ])("%s gives %s", expectStack);

  test("the lines are read from DWARF 5 too", async ({ skip }) => {
    skip(
      !execFileSync("rustc", ["-C", "help"]).includes("dwarf-version"),
      "rustc writes it from version 1.88 on",
    );
    await expectStack("rustc app.rs -g -O -C dwarf-version=5", "app.rs:3 < app.rs:4");
  });
});

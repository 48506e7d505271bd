import fs from "node:fs";
import { tmpdir } from "node:os";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { runs } from "../../../core/kernel/testing/sample.js";
import { CERTAIN_PPM } from "./disk.js";
import { Disks } from "./disks.js";
import { performNow } from "./perform.js";
import { newProcess } from "./testing/process.js";

type Perform = (name: string, ...given: unknown[]) => unknown;
type Call = readonly [name: string, ...given: unknown[]];

const { O_CREAT, O_DIRECTORY, O_NOFOLLOW, O_RDWR, O_WRONLY } = fs.constants;
const oneOf = (...values: unknown[]) => fc.constantFrom(...values);
const call = (names: string, ...given: fc.Arbitrary<unknown>[]): fc.Arbitrary<Call> =>
  fc.tuple(fc.constantFrom(...names.split(" ")), ...given);

// `~` is the folder. No link leads upwards, so no path leaves it.
const name = fc.constantFrom(..."a a b f f d d l d/f d/a d/e l/f a/a a/b/f f/a".split(" "));
const plain = name.map((each) => `~/${each}`);
const odd = fc.tuple(plain, oneOf("/", "/.", "/../f", "//a")).map((parts) => parts.join(""));
const path = fc.oneof(plain, plain, plain, odd);
const fd = fc.record({ opened: fc.nat(3) });
const text = fc.string({ minLength: 1 });
const position = fc.option(fc.nat(20), { freq: 2 });
// The owner keeps all rights, so that the test need not run as root.
const mode = oneOf(0o700, 0o755, 0o777, "750");
const flag = oneOf(
  ..."r r+ w w+ wx a a+ ax+".split(" "),
  O_CREAT,
  O_WRONLY,
  O_DIRECTORY,
  O_RDWR | O_NOFOLLOW,
);
const opening = call("open", path, flag, mode);
const anyCall = fc.oneof(
  opening,
  call("stat lstat exists readlink realpath readdir readFile", path),
  call("unlink rmdir", path),
  call("rename rename link", path, path),
  call("symlink", fc.oneof(name, plain), path),
  call("copyFile", path, path, oneOf(0, 1)),
  call("mkdir", path, fc.record({ recursive: fc.boolean(), mode })),
  call("rm", plain, fc.record({ recursive: fc.boolean(), force: fc.boolean() })),
  call("writeFile appendFile", fc.oneof(path, fd), text),
  fc.oneof(call("truncate", path, fc.nat(20)), call("ftruncate", fd, fc.nat(20))),
  fc.oneof(
    call("chmod", path, mode),
    call("fchmod", fd, mode),
    call("access", path, fc.nat(7)),
    call("utimes lutimes", path, fc.nat(99), fc.nat(99)),
  ),
  call("write", fd, text, position),
  call(
    "read",
    fd,
    fc.record({ room: oneOf(9) }),
    fc.nat(3),
    fc.integer({ min: 1, max: 6 }),
    position,
  ),
  call("fstat fsync close readFile", fd),
);

function shown(result: unknown): unknown {
  if (result instanceof Buffer) return result.toString("latin1");
  if (!(result instanceof fs.Stats)) return result;
  const mtime = result.mtimeMs < 1e6 ? result.mtimeMs : "recent";
  return [result.mode.toString(8), mtime, result.isDirectory() || [result.size, result.nlink]];
}

function contents(perform: Perform, at: string): unknown {
  const stats = perform("lstat", at) as fs.Stats;
  if (!stats.isDirectory())
    return [shown(stats), perform(stats.isFile() ? "readFile" : "readlink", at, "latin1")];
  return [
    shown(stats),
    (perform("readdir", at) as string[]).map((each) => [each, contents(perform, `${at}/${each}`)]),
  ];
}

function results(perform: Perform, folder: string, calls: readonly Call[]): unknown[] {
  const open: unknown[] = [];
  const filledIn = (given: unknown): unknown => {
    if (typeof given === "string") return given.replace(/^~\//, `${folder}/`);
    const { opened, room } = Object(given);
    if (opened !== undefined) return open[opened % open.length] ?? 2 ** 30;
    return room === undefined ? given : Buffer.alloc(room);
  };
  const seen = calls.map(([name, ...rest]) => {
    const given = rest.map(filledIn);
    try {
      // libuv deletes the target when it fails to copy a folder. The manual lists this.
      if (name === "copyFile" && (perform("stat", given[0]) as fs.Stats).isDirectory())
        return [name];
      const result = perform(name, ...given);
      if (name === "open") return [name, open.unshift(result)];
      if (name === "close") open.splice(open.indexOf(given[0]), 1);
      return [name, shown(result), name === "read" && shown(given[1])];
    } catch (error) {
      const { code = error } = Object(error);
      // Both errors can apply to such a rename, and rename(2) does not say which comes first.
      const hasSlash = name === "rename" && given.some((each) => String(each).endsWith("/"));
      return [name, hasSlash && code === "ENOTEMPTY" ? "ENOTDIR" : code];
    }
  });
  for (const each of open) perform("close", each);
  return [...seen, contents(perform, folder)];
}

const real: Perform = (name, ...given) =>
  (name === "realpath" ? fs.realpathSync.native : Reflect.get(fs, `${name}Sync`))(...given);

test.runIf(process.platform === "linux")(
  "file calls give the results, error codes and contents of a real folder, also after a late power loss",
  async () => {
    const sequence = fc.array(anyCall, { minLength: 1, maxLength: 40, size: "max" });
    const agree = fc.property(fc.array(opening, { maxLength: 5 }), sequence, (first, rest) => {
      using folder = fs.mkdtempDisposableSync(`${tmpdir()}/orrery-linux-`);
      fs.mkdirSync(`${folder.path}/d/e`, { recursive: true });
      for (const file of ["f", "d/f"]) fs.writeFileSync(`${folder.path}/${file}`, `real ${file}`);
      fs.symlinkSync("d", `${folder.path}/l`);
      const owner = newProcess();
      const simulated: Perform = (name, ...given) => performNow(owner, name, given);
      const calls = [...first, ...rest];
      const seen = results(simulated, folder.path, calls);
      Object.assign(owner.run, { at: 60e6 });
      expect(Disks.of(owner).shutDown(CERTAIN_PPM)).toEqual([]);
      expect(contents(simulated, folder.path)).toEqual(seen.at(-1));
      expect(seen).toEqual(results(real, folder.path, calls));
    });
    await fc.assert(agree, { numRuns: runs(300) });
  },
);

// Uses files in many ways, and says what it saw. It runs in Node and in the simulation, in the folder that is its argument.
import fs from "node:fs";
import fsp from "node:fs/promises";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { promisify } from "node:util";

const at = (name) => join(process.argv[2], name);
const read = (name) => fs.readFileSync(at(name), "utf8");

const STEPS = [
  () => [read("real/a"), fs.readdirSync(at("real"))],
  () => [fs.appendFileSync(at("real/a"), "+"), read("real/a")],
  () => [
    fs.writeFileSync(at("real/c"), "c"),
    fs.unlinkSync(at("real/b")),
    fs.readdirSync(at("real")),
  ],
  () =>
    fs.readdirSync(at("real"), { withFileTypes: true }).map((each) => [each.name, each.isFile()]),
  () => [fs.renameSync(at("real"), at("moved")), read("moved/deep/d"), fs.existsSync(at("real/a"))],
  () => fs.rmdirSync(at("moved")),
  () => [fs.rmSync(at("moved"), { recursive: true }), fs.readdirSync(at("."))],
  () => read("moved/a"),
  () => fs.writeFileSync(at("no/folder"), ""),
  () => [
    fs.mkdirSync(at("x/y"), { recursive: true }) === at("x"),
    fs.statSync(at("x/y")).isDirectory(),
  ],
  () => fs.mkdirSync(at("x")),
  () => fs.writeFileSync(at("kept"), "", { flag: "wx" }),
  () => [fs.symlinkSync("x", at("to-x")), fs.writeFileSync(at("to-x/f"), "f"), read("x/f")],
  () => [fs.linkSync(at("x/f"), at("x/g")), fs.appendFileSync(at("x/g"), "g"), read("x/f")],
  () => [fs.copyFileSync(at("kept"), at("copy")), fs.truncateSync(at("copy"), 2), read("copy")],
  () => fs.statSync(at("missing"), { throwIfNoEntry: false }),
  () => fs.existsSync(fs.mkdtempSync(at("tmp-"))),
  () => promisify(fs.readFile)(at("kept"), "utf8"),
  () => promisify(fs.stat)(at("missing")),
  () => promisify(fs.exists)(at("kept")),
  () =>
    fsp
      .writeFile(at("pieces"), ["a", Buffer.from("b")])
      .then(() => fsp.readFile(at("pieces"), "hex")),
  async () => {
    await pipeline(fs.createReadStream(at("kept")), fs.createWriteStream(at("piped")));
    return text(fs.createReadStream(at("piped"), { start: 1 }));
  },
  async () => {
    const file = await fsp.open(at("handle"), "w+");
    await file.write("hello");
    await file.write(Buffer.from("J"), 0, 1, 0);
    await file.writev([Buffer.from(" a"), Buffer.from("b")]);
    await file.sync();
    const { bytesRead, buffer } = await file.read(Buffer.alloc(4), { position: 3 });
    const { size } = await file.stat();
    await file.close();
    return [bytesRead, String(buffer), size, read("handle")];
  },
  () => {
    const fd = fs.openSync(at("kept"), "r");
    fs.closeSync(fd);
    fs.readSync(fd, Buffer.alloc(1));
  },
  () => [process.umask(0o027) >= 0, process.chdir(at("to-x")), process.cwd().endsWith("/x")],
  () => [fs.mkdirSync("p/q", { recursive: true }).endsWith("p"), fs.statSync(at("x/p")).mode],
  () => [fs.symlinkSync("../kept", "up"), read("to-x/up"), fs.statSync("up") instanceof fs.Stats],
  () => process.chdir("f"),
  () => fsp.rename("none", "f").catch((error) => [error.message, error.path, error.dest]),
  () => fsp.opendir("none").catch((error) => error.syscall),
  () => [fs.writeFileSync("/dev/null", "x"), fs.readFileSync("/dev/null", "utf8")],
  () => fsp.writeFile("f", "x", { signal: AbortSignal.abort() }),
  async () => text(fs.createReadStream(null, { fd: await fsp.open("f") })),
  async () => {
    const file = await fsp.open("f", "a");
    await Promise.all([file.writeFile("x"), file.close()]);
    return [read("x/f"), await file.stat().catch((error) => error.code)];
  },
  () => [
    process.once("own", () => {}).listenerCount("own"),
    process.emit("own"),
    process.emit("own"),
  ],
  () => process.kill(process.pid, 0),
  () => process.kill(2 ** 30, 0),
];

for (const step of STEPS) {
  const seen = await Promise.resolve()
    .then(step)
    .catch((error) => error.code ?? String(error));
  console.log(`say saw ${JSON.stringify([seen])}`);
}

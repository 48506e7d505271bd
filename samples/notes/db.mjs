// A tiny database. It answers each line with a line: `add TEXT` with an id, and `get ID` with the text.
import fs from "node:fs";
import net from "node:net";
import readline from "node:readline";

const file = fs.openSync("notes.log", "a");
fs.fsyncSync(file);
fs.fsyncSync(fs.openSync(".", "r"));
// A power loss can cut a line, so each note has a line break before it and a mark after it.
const notes = fs.readFileSync("notes.log", "utf8").match(/(?<=\n).*(?=;$)/gm) ?? [];

function answer(line) {
  if (line.startsWith("get ")) return notes[Number(line.slice(4)) - 1] ?? "";
  fs.writeFileSync(file, `\n${line.slice(4)};`);
  fs.fsyncSync(file);
  return notes.push(line.slice(4));
}

net
  .createServer((socket) => {
    const lines = readline.createInterface(socket).on("error", () => {});
    lines.on("line", (line) => socket.write(`${answer(line)}\n`));
  })
  .listen(5100);

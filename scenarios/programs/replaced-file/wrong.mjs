// Each copy issues serial numbers, and keeps the last one in a file, which it replaces by a rename.
// The mistake: the rename is atomic, but not durable. After a power loss the file may have an earlier number.
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";

export default function main({ name, say }) {
  let last = existsSync("serial") ? Number(readFileSync("serial", "utf8")) : 0;
  setInterval(() => {
    store(++last);
    say("issued", `${name}/${last}`);
  }, 1000);
}

function store(number) {
  writeFileSync("serial.new", String(number));
  renameSync("serial.new", "serial");
}

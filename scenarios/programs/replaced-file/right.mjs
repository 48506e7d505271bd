// Each copy issues serial numbers, and keeps the last one in a file, which it replaces by a rename.
// The correction: it syncs the new file, and after the rename its folder.
import {
  closeSync,
  existsSync,
  fsyncSync,
  openSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from "node:fs";

export default function main({ name, say }) {
  let last = existsSync("serial") ? Number(readFileSync("serial", "utf8")) : 0;
  setInterval(() => {
    store(++last);
    say("issued", `${name}/${last}`);
  }, 1000);
}

function store(number) {
  writeFileSync("serial.new", String(number));
  sync("serial.new");
  renameSync("serial.new", "serial");
  sync(".");
}

function sync(path) {
  const fd = openSync(path, "r");
  fsyncSync(fd);
  closeSync(fd);
}

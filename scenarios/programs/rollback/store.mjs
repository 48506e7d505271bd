// What all versions share: it replaces a file so that a power loss leaves the old or the new contents.
import { closeSync, fsyncSync, openSync, renameSync, writeFileSync } from "node:fs";

export function store(path, text) {
  writeFileSync(`${path}.new`, text);
  sync(`${path}.new`);
  renameSync(`${path}.new`, path);
  sync(".");
}

function sync(path) {
  const fd = openSync(path, "r");
  fsyncSync(fd);
  closeSync(fd);
}

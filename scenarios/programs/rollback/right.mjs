// Version 2 also notes when it issued the last number.
// The correction: the file of version 1 keeps its format, and the time goes into a file that version 1 ignores.
import { existsSync, readFileSync } from "node:fs";
import { store } from "./store.mjs";

export default function main({ name, say }) {
  let last = BigInt(existsSync("serial") ? readFileSync("serial", "utf8") : 0);
  setInterval(() => {
    store("serial", String(++last));
    store("issued-at", String(Date.now()));
    say("issued", `${name}/${last}`);
  }, 1000);
}

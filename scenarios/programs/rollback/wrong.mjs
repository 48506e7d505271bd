// Version 2 also notes when it issued the last number. It reads the file of version 1, so the upgrade works.
// The mistake: it writes that file in a new format. After a rollback, version 1 never starts again.
import { existsSync, readFileSync } from "node:fs";
import { store } from "./store.mjs";

export default function main({ name, say }) {
  const text = existsSync("serial") ? readFileSync("serial", "utf8") : "0";
  let last = BigInt(text.startsWith("{") ? JSON.parse(text).last : text);
  setInterval(() => {
    store("serial", JSON.stringify({ last: String(++last), at: Date.now() }));
    say("issued", `${name}/${last}`);
  }, 1000);
}

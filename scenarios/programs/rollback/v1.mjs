// Version 1. Each copy issues serial numbers, and keeps the last one in a file.
import { existsSync, readFileSync } from "node:fs";
import { store } from "./store.mjs";

export default function main({ name, say }) {
  let last = BigInt(existsSync("serial") ? readFileSync("serial", "utf8") : 0);
  setInterval(() => {
    store("serial", String(++last));
    say("issued", `${name}/${last}`);
  }, 1000);
}

// Each copy appends readings to a file, one JSON line each, and reads them all when it starts. It may lose the latest ones.
// The correction: it cuts off a last line that has no end.
import { appendFileSync, existsSync, readFileSync, truncateSync } from "node:fs";

export default function main({ say }) {
  const all = existsSync("readings") ? readFileSync("readings", "utf8") : "";
  const text = all.slice(0, all.lastIndexOf("\n") + 1);
  if (text !== all) truncateSync("readings", Buffer.byteLength(text));
  let count = text
    .split("\n")
    .filter(Boolean)
    .map((line) => JSON.parse(line)).length;
  setInterval(() => {
    const samples = Array.from({ length: 100 }, () => Math.random());
    appendFileSync("readings", `${JSON.stringify({ samples })}\n`);
    say("stored", ++count);
  }, 1000);
}

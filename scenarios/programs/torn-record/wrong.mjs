// Each copy appends readings to a file, one JSON line each, and reads them all when it starts. It may lose the latest ones.
// The mistake: after a power loss the file can end within a line, and then the program never starts again.
import { appendFileSync, existsSync, readFileSync } from "node:fs";

export default function main({ say }) {
  const text = existsSync("readings") ? readFileSync("readings", "utf8") : "";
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

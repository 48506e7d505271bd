// A queue of jobs with leases, in lines of JSON. A restart loses no job.
import { appendFileSync, closeSync, existsSync, fsyncSync, openSync, readFileSync } from "node:fs";
import { createServer } from "node:net";
import { createInterface } from "node:readline";

const LEASE_MS = 3000;
const added = existsSync("added") ? readFileSync("added", "utf8").split("\n").filter(Boolean) : [];
const leases = new Map(added.map((id) => [Number(id), 0]));
const done = new Set();

function store(id) {
  appendFileSync("added", `\n${id}\n`, { flush: true });
  const folder = openSync(".", "r");
  fsyncSync(folder);
  closeSync(folder);
}

function handle({ type, id }) {
  if (type === "add") store(id);
  if (type === "add" && !leases.has(id)) leases.set(id, 0);
  if (type === "done" && !done.has(id)) {
    done.add(id);
    console.log(`say finished ${id}`);
  }
  if (type !== "take") return {};
  const [taken] =
    [...leases].find(([job, end]) => !done.has(job) && end <= performance.now()) ?? [];
  if (taken !== undefined) leases.set(taken, performance.now() + LEASE_MS);
  return { id: taken };
}

createServer((socket) => {
  socket.on("error", () => {});
  createInterface({ input: socket })
    .on("error", () => {})
    .on("line", (line) => socket.write(`${JSON.stringify(handle(JSON.parse(line)))}\n`));
}).listen(7000);

// Changes a few files in all usual ways, and says after each start what is left of them. So any change of the simulated disk shows in its log.
import { createHash } from "node:crypto";
import fs from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";

const NAMES = ["a", "b", "c", "d"];
const below = (limit) => Math.floor(Math.random() * limit);
const pick = (list) => list[below(list.length)];
const bytes = () => Buffer.alloc(1 + below(9_000), 1 + below(255));

async function opened(name, flags, use) {
  const file = await fs.open(name, flags);
  await use(file);
  await file.close();
}

const append = (name) => fs.appendFile(name, bytes());
const overwrite = (name) =>
  opened(name, "r+", (file) => file.write(bytes(), 0, undefined, below(9_000)));
const CHANGES = [
  ...[append, append, append, overwrite, overwrite, overwrite, overwrite],
  (name) => fs.writeFile(name, bytes()),
  (name) => fs.truncate(name, below(9_000)),
  (name) => fs.rename(name, pick(NAMES)),
  (name) => fs.unlink(name),
];
const SYNCS = [
  (name) => opened(name, "r", (file) => file.sync()),
  (name) => opened(name, "r", (file) => file.datasync()),
  () => opened(".", "r", (folder) => folder.sync()),
];

for (const name of (await fs.readdir(".")).filter((each) => /^[a-d]$|^tick/.test(each)).sort())
  console.log(
    `say kept ${name} ${createHash("sha1")
      .update(await fs.readFile(name))
      .digest("hex")}`,
  );

// A copy that never syncs shows when the kernel writes by itself.
const syncs = Math.random() < 0.7;
for (;;) {
  const change = pick(syncs && below(6) === 0 ? SYNCS : CHANGES);
  await change(pick(NAMES)).catch((error) => {
    if (error.code !== "ENOENT") throw error;
  });
  await sleep(below(syncs ? 300 : 1_500));
}

/** Plays steps such as `write a 10` and `fsync a` on a real disk or on the model. */
import type { FileSystem } from "../../../scenario/index.js";
import { CERTAIN_PPM } from "../disk.js";
import { Disks } from "../disks.js";
import { performNow } from "../perform.js";
import { newProcess } from "./process.js";
import { SYNC_STEPS, takeSyncStep } from "./sync-steps.js";

export type Perform = (name: string, ...given: unknown[]) => unknown;

export const FILES: readonly string[] = ["a", "b", "new", "d/c", "d/new"];
/** Of the step `wait`, in which a write in flight ends. */
export const WAIT_MS = 200;

export function prepare(perform: Perform, folder: string): void {
  perform("mkdir", `${folder}/d`, { recursive: true });
  for (const [name, bytes] of Object.entries({ a: 20, b: 5_000, "d/c": 20 }))
    perform("writeFile", `${folder}/${name}`, name.slice(-1).repeat(bytes), { flush: true });
}

/** Each step writes a letter of its own. */
export function play(perform: Perform, folder: string, steps: readonly string[]): void {
  for (const [i, words] of steps.entries()) {
    const [name = "", first, second] = words.split(" ");
    const path = `${folder}/${first}`;
    const flag = { write: "w", append: "a", overwrite: "r+" }[name];
    try {
      if (flag) perform("writeFile", path, Buffer.alloc(Number(second), 65 + i), { flag });
      else if (name === "truncate") perform(name, path, Number(second));
      else if (SYNC_STEPS.includes(name))
        perform(name, path, Number(second), String.fromCharCode(65 + i));
      else if (name.endsWith("sync")) {
        const fd = perform("open", path, "r");
        perform(name, fd);
        perform("close", fd);
      } else perform(name, path, `${folder}/${second}`);
    } catch (error) {
      if (!/ENOENT|EEXIST/.test(Object(error).code)) throw error;
    }
  }
}

/** Such as `a=20a10B new=`, with the length of each run of a letter. Zeros are `_`. */
export const contents = (perform: Perform, folder: string): string =>
  FILES.filter((name) => perform("exists", `${folder}/${name}`))
    .map((name) => {
      const text = String(perform("readFile", `${folder}/${name}`)).replaceAll("\0", "_");
      return `${name}=${text.replace(/(.)\1*/g, (run, letter) => run.length + letter)}`;
    })
    .join(" ");

/** What the model leaves after these steps and a power loss. Nothing is written to the real `folder`. */
export function simulated(
  folder: string,
  type: FileSystem,
  steps: readonly string[],
  seed: number,
): string {
  const owner = newProcess(seed, type);
  const perform: Perform = (name, ...given) => {
    if (name === "wait") return Object.assign(owner.run, { at: owner.run.at + WAIT_MS * 1_000 });
    return SYNC_STEPS.includes(name)
      ? takeSyncStep(owner, name, ...(given as [string, number, string]))
      : performNow(owner, name, given);
  };
  prepare(perform, folder);
  play(perform, folder, steps);
  Disks.of(owner).shutDown(CERTAIN_PPM);
  return contents(perform, folder);
}

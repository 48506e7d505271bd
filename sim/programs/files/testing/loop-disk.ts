import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import type { FileSystem } from "../../../scenario/index.js";

/** Large enough for the defaults of a real disk, such as blocks of 4 kB. The image is sparse. */
const IMAGE_BYTES = 600 << 20;

const run = (command: string, ...words: string[]): string =>
  execFileSync(command, words, { encoding: "utf8" }).trim();

/** A real file system in an image. A copy of the image has what a power loss would leave. */
export class LoopDisk {
  readonly #top = mkdtempSync(join(tmpdir(), "orrery-disk-"));
  readonly #image = join(this.#top, "image");
  readonly folder: string = join(this.#top, "live");
  readonly #device: string;

  constructor(private readonly type: FileSystem) {
    writeFileSync(this.#image, "");
    truncateSync(this.#image, IMAGE_BYTES);
    run(`mkfs.${type}`, "-q", this.#image);
    run("fallocate", "--dig-holes", this.#image);
    mkdirSync(this.folder);
    run("mount", "-o", "loop", this.#image, this.folder);
    this.#device = basename(run("findmnt", "-no", "SOURCE", this.folder));
  }

  sync(): void {
    run("sync", "-f", this.folder);
  }

  /** The file with the numbers of reads and writes, ended and in flight. */
  get counters(): string {
    return `/sys/block/${this.#device}/stat`;
  }

  /** Returns once no write is in flight. */
  settle(): void {
    while (/[1-9]/.test(readFileSync(`/sys/block/${this.#device}/inflight`, "utf8")));
  }

  /** The device fails all writes during `task`. */
  whileBroken(task: () => void): void {
    run("chattr", "+i", this.#image);
    try {
      task();
    } finally {
      run("chattr", "-i", this.#image);
    }
  }

  /** Calls `read` with the folder of a recovered copy. */
  afterPowerLoss<Result>(read: (folder: string) => Result): Result {
    const [copy, folder] = [join(this.#top, "copy"), join(this.#top, "after")];
    const counters = (): string => readFileSync(this.counters, "utf8");
    // A copy during which the kernel has written is of no single moment.
    for (
      let before = "";
      before !== counters();
      run("cp", "--remove-destination", this.#image, copy)
    )
      before = counters();
    mkdirSync(folder, { recursive: true });
    run("mount", "-o", this.type === "xfs" ? "loop,nouuid" : "loop", copy, folder);
    try {
      return read(folder);
    } finally {
      run("umount", folder);
    }
  }

  remove(): void {
    run("umount", "--lazy", this.folder);
    rmSync(this.#top, { recursive: true });
  }
}

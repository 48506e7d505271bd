import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import type { Parsed } from "../../../core/kernel/index.js";
import { type LogReader, openLog } from "../../files/orlog/index.js";
import { type Archive, fileName, type Part, SUFFIXES } from "./storage.js";

/** Reads the numbered files of a service. Methods throw the errors of the file system. */
export class DataFolder implements Archive {
  constructor(readonly path: string) {}

  file(part: Part, number: number): string {
    return join(this.path, part, fileName(part, number));
  }

  numbers(part: Part): number[] {
    const folder = join(this.path, part);
    const names = existsSync(folder) ? readdirSync(folder) : [];
    const own = names.filter((name) => /^\d{8}/.test(name) && name.slice(8) === SUFFIXES[part]);
    return own.sort().map((name) => Number.parseInt(name, 10));
  }

  log(number: number): Parsed<LogReader> {
    return openLog(this.file("log", number));
  }

  snapshot(number: number): Buffer {
    return readFileSync(this.file("snapshots", number));
  }

  /** A file's inode and its time of birth, or 0 for that. No program that copies files on Linux can choose either. */
  placeOf(number: number): string {
    const { ino, birthtimeNs } = statSync(this.file("log", number), { bigint: true });
    // Without the system call statx, Node gives the time of the last change instead, for every file.
    const root = statSync("/", { bigint: true });
    return `file ${ino} ${root.birthtimeNs === root.ctimeNs ? 0 : birthtimeNs}`;
  }

  isAt(number: number, place: string): boolean {
    const [kind, inode, birth] = place.split(" ");
    const [ownKind, ownInode, ownBirth] = this.placeOf(number).split(" ");
    // The inodes of deleted files are used again, and some file systems number them anew at each mount.
    return (
      kind === ownKind &&
      (birth === "0" || ownBirth === "0" ? inode === ownInode : birth === ownBirth)
    );
  }
}

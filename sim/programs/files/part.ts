import type { Part } from "../runtime/index.js";
import { Disks } from "./disks.js";
import { installFiles } from "./node-fs.js";

/** The files of programs. */
export const files: Part = { install: installFiles, begin: (run) => new Disks(run) };

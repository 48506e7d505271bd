/** The device for assertions, as Node and Go see it. No call on it reaches the journal, so no fault does either. */
import fs from "node:fs";
import { basename, dirname, resolve } from "node:path";
import {
  type Process,
  SDK_DEVICE,
  SDK_FOLDER,
  SdkOutput,
  type SimulatedProcess,
} from "../runtime/index.js";
import { FileNode } from "./file-node.js";
import { OpenFile } from "./open-file.js";

const { O_CREAT, S_IFCHR, S_IFDIR } = fs.constants;

/** Between the numbers of new and of real files. */
const INO = { folder: 999_999_998, device: 999_999_999 } as const;

/** Whether an absolute, normalized path is the folder of the device or in it. */
export const isOfSdk = (path: string): boolean =>
  path === SDK_FOLDER || dirname(path) === SDK_FOLDER;

const deviceNode = (): FileNode =>
  Object.assign(new FileNode(INO.device, S_IFCHR | 0o666), { nlink: 1 });

/** The folder, for the calls that only look. */
export function sdkFolderNode(): FileNode {
  const folder = Object.assign(new FileNode(INO.folder, S_IFDIR | 0o777), { nlink: 1 });
  const [name, node] = [basename(SDK_DEVICE), deviceNode()];
  folder.entries.set(name, node);
  folder.durableEntries.set(name, { node, order: 0 });
  return folder;
}

/** The open device. Another file that a program creates in its folder drops what it gets. */
export class SdkFile extends OpenFile {
  /** Null if the path and the flags ask for something else. */
  static open(owner: Process, path: string, flags: number): SdkFile | null {
    const whole = resolve(path);
    if (!isOfSdk(whole)) return null;
    const isOpened = whole === SDK_DEVICE || (whole !== SDK_FOLDER && flags & O_CREAT);
    return isOpened ? new SdkFile(owner, whole, deviceNode(), flags) : null;
  }

  override read(): number {
    return 0;
  }

  override write(bytes: Buffer): number {
    if (this.path === SDK_DEVICE) SdkOutput.of(this.owner as SimulatedProcess).write(bytes);
    return 0;
  }
}

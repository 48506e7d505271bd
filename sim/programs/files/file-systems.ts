/** What each file system promises with its default options. `power-loss.live.test.ts` compares these rules with the kernel. */
import { type Micros, SECOND } from "../../../core/kernel/index.js";
import type { FileSystem } from "../../scenario/index.js";

export interface Rules {
  /** A change of names or sizes is committed after this time. */
  readonly commitInterval: Micros;
  /** Whether a file that replaces another one, or its own contents, is written before that is committed. */
  readonly writesReplacement: boolean;
  /** Whether the sync of a folder commits all earlier changes. Other syncs commit only up to the last change of their own inode. */
  readonly folderSyncCommitsAll: boolean;
  /** Whether `fdatasync` also commits a rename or link of its file. */
  readonly datasyncCommitsLinks: boolean;
  /** Whether an append within the last block is committed as a size alone, which leaves zeros (`ext4_da_do_write_end`). */
  readonly commitsEarlySize: boolean;
  /**
   * Whether the commit of a truncation writes the page in which it ends (`__ext4_block_zero_page_range`). Otherwise that page
   * waits for a sync like any other. See `CutPages`.
   */
  readonly commitsCutPage: boolean;
}

const RULES: Readonly<Record<FileSystem, Rules>> = {
  // `commit` and `auto_da_alloc` in Linux's admin-guide/ext4.rst, and `ext4_fsync_journal`.
  ext4: {
    commitInterval: 5 * SECOND,
    writesReplacement: true,
    folderSyncCommitsAll: true,
    datasyncCommitsLinks: false,
    commitsEarlySize: true,
    commitsCutPage: true,
  },
  // `xfssyncd_centisecs` in admin-guide/xfs.rst, `xfs_file_fsync` and `xfs_dir_fsync`.
  xfs: {
    commitInterval: 30 * SECOND,
    writesReplacement: false,
    folderSyncCommitsAll: false,
    datasyncCommitsLinks: true,
    commitsEarlySize: false,
    commitsCutPage: false,
  },
};

export const rulesOf = (name: FileSystem): Rules => RULES[name];

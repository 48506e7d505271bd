/**
 * A file that was created, written or removed, as inotify reports it to watchers of the file and
 * its parent directories.
 */
export interface FileChange {
  readonly path: string;
  /**
   * The new entry in an existing directory: the file or a parent directory. Null if the file
   * already existed.
   */
  readonly entry: string | null;
}

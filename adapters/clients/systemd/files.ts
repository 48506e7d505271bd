import { posix } from "node:path";
import { Readable } from "node:stream";
import { collectResult, type StreamingShell, shellWord } from "../ssh/index.js";

/** Size limit of unit files, for reading and writing. systemd refuses lines above 1 MiB. */
export const UNIT_FILE_BYTES_MAX = 1 << 20;

/** The text files of a host. Each method throws an error with a message for users. */
export interface UnitFiles {
  /** Writes a file, and creates its folder if necessary. Readers see either the old or the new text. */
  write(path: string, text: string): Promise<void>;
  /** Removes a file, if it exists. */
  remove(path: string): Promise<void>;
  /** Reads the files of a folder, sorted by name. A missing folder is empty. Unfinished files are skipped. */
  readFolder(path: string): Promise<{ readonly name: string; readonly text: string }[]>;
}

/** A login waits for systemd, which replies to nothing during a reload. */
const TIMEOUT_MS = 120_000;

/** Reads and writes files as root, with the programs that every host has. */
export function filesThrough(shell: StreamingShell): UnitFiles {
  const run = async (what: string, script: string, input = ""): Promise<string> => {
    const remote = await shell.start(script, { timeoutMs: TIMEOUT_MS, root: true });
    const source = Readable.from([Buffer.from(input)]);
    const { code, stdout, stderr } = await collectResult(remote, source, TIMEOUT_MS);
    if (code !== 0) throw new Error(`cannot ${what}: ${stderr.trim() || `exit code ${code}`}`);
    return stdout;
  };
  return {
    async write(path, text) {
      const bytes = Buffer.byteLength(text);
      if (bytes > UNIT_FILE_BYTES_MAX) throw new Error(`${path} is too large`);
      // A lost connection also ends the input, so the size is checked before the file gets its name.
      const script = `umask 022; f=${shellWord(path)}; t=$f.orrery-$$~
        mkdir -p ${shellWord(posix.dirname(path))} && cat >"$t" && [ $(wc -c <"$t") = ${bytes} ] &&
          mv -f "$t" "$f" || { rm -f "$t"; exit 1; }`;
      await run(`write ${path}`, script, text);
    },
    async remove(path) {
      await run(`remove ${path}`, `rm -f -- ${shellWord(path)}`);
    },
    async readFolder(path) {
      const script = `d=${shellWord(path)}; [ -d "$d" ] || exit 0; cd "$d" || exit
        for f in * .*; do
          case $f in *~) continue;; esac
          [ -f "$f" ] && [ $(wc -c <"$f") -le ${UNIT_FILE_BYTES_MAX} ] || continue
          printf '%s/' "$f"; base64 <"$f" || exit; printf '\\0'
        done`;
      const entries = (await run(`read ${path}`, script)).split("\0").slice(0, -1);
      const files = entries.map((entry) => {
        const slash = entry.indexOf("/");
        const text = Buffer.from(entry.slice(slash + 1), "base64").toString("utf8");
        return { name: entry.slice(0, slash), text };
      });
      return files.sort((left, right) => (left.name < right.name ? -1 : 1));
    },
  };
}

import { mkdtempDisposableSync, readSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { LogWriter } from "../../../adapters/files/orlog/index.js";
import type { ControlAnswer } from "../../../adapters/serve/cluster/index.js";
import { sendControl } from "../../../adapters/serve/cluster/index.js";
import { formatDiagnostic } from "../../../core/kernel/index.js";
import { openFile } from "../../../sim/cache/index.js";
import { isStream, writeOutputs } from "../../output/index.js";

/** The server's side of `orrery ctl log FILE`. */
export function saveLog(
  log: LogWriter | null,
  from: string | undefined,
  to: string,
  overwrite: boolean,
): ControlAnswer {
  if (log === null || from === undefined || isStream(from)) {
    return { ok: false, text: "no log to save: start orrery serve with --out FILE" };
  }
  // The cluster would stand still until somebody reads.
  if (isStream(to)) return { ok: false, text: `${to} is not a regular file` };
  const problem = log.sync();
  if (problem !== null) return { ok: false, text: formatDiagnostic(problem) };
  return copyLog(from, to, overwrite);
}

/** The client's side. It writes into pipes and devices itself, because names such as `/dev/stdout` are its own. */
export async function requestLog(socket: string, words: readonly string[]): Promise<ControlAnswer> {
  const to = words.find((word) => !word.startsWith("--"));
  const options = words.filter((word) => word !== to);
  if (to === undefined) return sendControl(socket, ["log", ...options]);
  // The server may run in another folder.
  if (!isStream(to)) return sendControl(socket, ["log", resolve(to), ...options]);
  using folder = mkdtempDisposableSync(join(tmpdir(), "orrery-log-"));
  const copy = join(folder.path, "copy.orlog");
  const answer = await sendControl(socket, ["log", copy, ...options]);
  const copied = answer.ok ? copyLog(copy, to, false) : answer;
  return copied.ok ? { ok: true, text: "" } : copied;
}

function copyLog(from: string, to: string, overwrite: boolean): ControlAnswer {
  const content = (write: (bytes: Uint8Array) => void): null => {
    using source = openFile(from);
    const chunk = Buffer.allocUnsafe(1 << 20);
    for (let n = readSync(source.fd, chunk); n > 0; n = readSync(source.fd, chunk)) {
      write(chunk.subarray(0, n));
    }
    return null;
  };
  const problem = writeOutputs(
    [{ path: to, kind: "copy of a log", content, isPrivate: true }],
    overwrite,
  );
  return {
    ok: problem === null,
    text: problem === null ? `saved ${to}` : formatDiagnostic(problem),
  };
}

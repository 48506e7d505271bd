/** What a package gets in place of I/O that is refused while it loads. An exception would keep most packages from loading. */
import fs from "node:fs";
import type { Process } from "../runtime/index.js";

/** Changes of files whose callers need no result. */
const SKIPPED =
  /^(appendFile|l?chmod|l?chown|copyFile|cp|truncate|l?utimes|link|mkdir|rename|rm|rmdir|symlink|unlink|writeFile)(Sync)?$/;
/** Reads whose synchronous twins a program may use at any time. */
const READS = /^(access|exists|l?stat|readdir|readFile|readlink|realpath)$/;

function resultOf(what: string, given: unknown[], error: Error): unknown {
  if (what === "child_process.spawnSync") {
    return { error, status: null, signal: null, output: null, pid: 0, stdout: null, stderr: null };
  }
  const name = /^fs\.(?:promises\.)?(\w+)$/.exec(what)?.[1] ?? "";
  if (SKIPPED.test(name)) return undefined;
  if (READS.test(name)) return Reflect.get(fs, `${name}Sync`)(...given);
  throw error;
}

/** Answers a call of `what`, such as `fs.mkdir`, as that function does: at once, by a promise or by a callback. */
export function answerAtLoad(
  process: Process,
  what: string,
  given: unknown[],
  error: Error,
): unknown {
  const later = (values: unknown[]): Promise<unknown> =>
    new Promise<void>((done) => process.continueLoad(done)).then(() =>
      resultOf(what, values, error),
    );
  if (/^(fs\.promises|crypto\.subtle)\./.test(what)) return later(given);
  const callback = given.at(-1);
  // The last argument of these is a listener, which takes no error.
  if (typeof callback !== "function" || /\.(create|connect|watch)/.test(what)) {
    return resultOf(what, given, error);
  }
  void later(given.slice(0, -1)).then(
    (result) => (what === "fs.exists" ? callback(result) : callback(null, result)),
    (failure) => (what.startsWith("child_process") ? callback(failure, "", "") : callback(failure)),
  );
  return undefined;
}

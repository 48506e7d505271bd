/** What a package gets in place of I/O that is refused while it loads. An exception would keep most packages from loading. */
import type { Process } from "../../runtime/index.js";

function resultOf(what: string, error: Error): unknown {
  if (what === "child_process.spawnSync") {
    return { error, status: null, signal: null, output: null, pid: 0, stdout: null, stderr: null };
  }
  throw error;
}

/** Answers a call of `what`, such as `dns.resolve`, as that function does: at once, by a promise or by a callback. */
export function answerAtLoad(
  process: Process,
  what: string,
  given: unknown[],
  error: Error,
): unknown {
  const later = (): Promise<unknown> =>
    new Promise<void>((done) => process.continueLoad(done)).then(() => resultOf(what, error));
  if (what.startsWith("fs.promises.")) return later();
  const callback = given.at(-1);
  // The last argument of these is a listener, which takes no error.
  if (typeof callback !== "function" || /\.(create|connect|watch)/.test(what)) {
    return resultOf(what, error);
  }
  void later().then(
    (result) => callback(null, result),
    (failure) => (what.startsWith("child_process") ? callback(failure, "", "") : callback(failure)),
  );
  return undefined;
}

import { execFile } from "node:child_process";
import type { z } from "zod";
import { complaintIn } from "./complaints.js";

/** kubectl has failed. `reason` is that of the API server, such as `NotFound`; "" if it gave none. */
export class KubectlFailure extends Error {
  readonly reason: string;
  /** All that it has printed, which may hold secrets. */
  readonly stderr: string;

  /** @param otherwise - the message if it has printed only warnings, or nothing */
  constructor(stderr: string, otherwise = "kubectl failed") {
    const { reason, subject, message } = complaintIn(stderr);
    super((subject + message).slice(0, 300) || otherwise);
    this.reason = reason;
    this.stderr = stderr;
  }
}

/** Runs kubectl and returns its output. @throws KubectlFailure */
export type Kubectl = (words: readonly string[], input?: string) => Promise<string>;

const REQUEST_TIMEOUT = "--request-timeout=20s";
/** kubectl repeats requests, and pages long lists. */
const TIMEOUT_MS = 60_000;
const OUTPUT_BYTES_MAX = 500 * 2 ** 20;

/** The user's kubectl, which knows how to log in. */
export function kubectlFor(context: string, env = process.env): Kubectl {
  const options = { env, timeout: TIMEOUT_MS, maxBuffer: OUTPUT_BYTES_MAX };
  return (words, input = "") =>
    new Promise((resolve, reject) => {
      const all = [`--context=${context}`, REQUEST_TIMEOUT, ...words];
      const child = execFile("kubectl", all, options, (error, stdout, stderr) => {
        if (error === null) return resolve(stdout);
        const own = error.killed ? "kubectl got no answer" : `kubectl failed (${error.code})`;
        if (error.code === "ENOENT") reject(new KubectlFailure("kubectl is not on the PATH"));
        else reject(new KubectlFailure(stderr.trim() || own, own));
      });
      // A kubectl that ends before it reads says why.
      child.stdin?.on("error", () => undefined).end(input);
    });
}

/** Runs `kubectl get`. @throws KubectlFailure */
export async function listed<Item>(
  kubectl: Kubectl,
  item: z.ZodType<Item>,
  ...words: readonly string[]
): Promise<Item[]> {
  const output = await kubectl(["get", ...words, "--output=json"]);
  try {
    const { items, metadata } = JSON.parse(output);
    if (!metadata?.continue) return item.array().parse(items);
  } catch {
    // Neither the output nor the parser's message is shown, because objects may hold secrets.
  }
  throw new KubectlFailure(`kubectl get ${words[0]} printed no whole list of them`);
}

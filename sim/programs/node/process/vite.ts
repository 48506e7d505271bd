/** Under Vitest, the TypeScript of a program loads as that of the test does: with its aliases, its plugins and imports without extensions. */
import { once } from "node:events";
import { isAbsolute } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { stripVTControlCharacters } from "node:util";
import type { Worker } from "node:worker_threads";
import { startThread } from "../../../threads/index.js";
import { isUsers } from "../../runtime/index.js";

/** For the JavaScript of a file, or with `specifier` for the file that it imports. */
export interface ViteRequest {
  readonly path: string;
  readonly specifier?: string;
}

export type ViteReply = { readonly text: string | null } | { readonly error: string };

/** Read at once, because a program's turn has other variables. */
const IS_UNDER_VITEST = process.env.VITEST !== undefined;

let thread: Worker | undefined;

export const needsVite = (url: string): boolean =>
  IS_UNDER_VITEST && /^file:.*\.m?tsx?$/.test(url) && isUsers(fileURLToPath(url));

async function ask(request: ViteRequest): Promise<string | null> {
  thread ??= startThread("vite-thread", import.meta.url, { execArgv: ["--no-warnings"] });
  const { port1, port2: port } = new MessageChannel();
  thread.postMessage({ ...request, port }, [port]);
  const [reply] = (await once(port1, "message")) as [ViteReply];
  port1.close();
  if ("error" in reply) throw new Error(stripVTControlCharacters(reply.error));
  return reply.text;
}

export const translateByVite = async (url: string): Promise<string> =>
  (await ask({ path: fileURLToPath(url) })) ?? "";

/** The URL of the user's file that an import names. Null for a package, which Vitest leaves to Node too. */
export async function resolveByVite(specifier: string, parent: string): Promise<string | null> {
  const path = await ask({ path: fileURLToPath(parent), specifier });
  return path !== null && isAbsolute(path) && isUsers(path) ? pathToFileURL(path).href : null;
}

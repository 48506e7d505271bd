/** Resolves and translates the files of programs with the user's Vite and config. It has a thread of its own, because the programs' thread has simulated built-ins. */
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { parentPort } from "node:worker_threads";
import type * as Vite from "vite";
import type { ViteReply, ViteRequest } from "./vite.js";

/** In the order in which Vitest looks for them. */
const CONFIGS = ["vitest", "vite"].flatMap((name) =>
  ["ts", "mts", "cts", "js", "mjs", "cjs"].map((extension) => `${name}.config.${extension}`),
);

async function open(): Promise<Vite.DevEnvironment> {
  // Vite is a dependency of Vitest, so a strict package manager shows it only there.
  const vitest = createRequire(join(process.cwd(), "/")).resolve("vitest/package.json");
  const vite: typeof Vite = await import(pathToFileURL(createRequire(vitest).resolve("vite")).href);
  const aliasesOfTests: Vite.Plugin = {
    name: "orrery",
    config: (config) => ({ resolve: { alias: Reflect.get(config, "test")?.alias ?? [] } }),
  };
  const server = await vite.createServer({
    configFile: CONFIGS.find((name) => existsSync(name)) ?? false,
    mode: "test",
    logLevel: "silent",
    plugins: [aliasesOfTests],
    optimizeDeps: { noDiscovery: true },
    server: { middlewareMode: true, watch: null, ws: false, preTransformRequests: false },
  });
  return server.environments.ssr;
}

let opened: ReturnType<typeof open> | undefined;

async function answer({ path, specifier }: ViteRequest): Promise<string | null> {
  opened ??= open();
  const { pluginContainer: plugins, moduleGraph } = await opened;
  if (specifier !== undefined) return (await plugins.resolveId(specifier, path))?.id ?? null;
  await moduleGraph.ensureEntryFromUrl(path);
  const { code, map } = await plugins.transform(readFileSync(path, "utf8"), path);
  const inline = Buffer.from(JSON.stringify(map)).toString("base64");
  return map?.mappings
    ? `${code}\n//# sourceMappingURL=data:application/json;base64,${inline}`
    : code;
}

parentPort?.on(
  "message",
  async ({ port, ...request }: ViteRequest & { readonly port: MessagePort }) => {
    const reply: ViteReply = await answer(request).then(
      (text) => ({ text }),
      (error: Error) => ({ error: error.message }),
    );
    port.postMessage(reply);
  },
);

import { readFileSync } from "node:fs";
import { dirname, extname } from "node:path";
import { pathToFileURL } from "node:url";
import { type BuildOptions, build, type Plugin, transform } from "esbuild";

/** Lets each module keep its `import.meta.url` and `dirname`, so that it finds the files beside it. */
const KEEP_PLACES: Plugin = {
  name: "keep-places",
  setup({ onLoad }) {
    onLoad({ filter: /\.[jt]s$/ }, async ({ path }) => {
      const text = readFileSync(path, "utf8");
      if (!text.includes("import.meta")) return null;
      const define = {
        "import.meta.url": JSON.stringify(pathToFileURL(path).href),
        "import.meta.dirname": JSON.stringify(dirname(path)),
      };
      const loader = extname(path) === ".ts" ? "ts" : "js";
      return { contents: (await transform(text, { loader, define })).code };
    });
  },
};

/** Bundles modules so that they behave as in their own places. Node takes seconds to load them one by one. */
export async function bundleInPlace(options: BuildOptions): Promise<void> {
  await build({
    bundle: true,
    splitting: true,
    packages: "external",
    format: "esm",
    platform: "node",
    target: "node26",
    jsx: "automatic",
    logLevel: "warning",
    plugins: [KEEP_PLACES],
    ...options,
  });
}

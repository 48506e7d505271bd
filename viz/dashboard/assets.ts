import { readFileSync, realpathSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import type { buildSync } from "esbuild";
import { COLOURS } from "../page/index.js";

/** The result of `bundleDashboard` as JSON, which `bin/build/build.ts` puts into the program. */
declare const ORRERY_DASHBOARD: string | undefined;

interface Asset {
  /** The value of `Content-Type`. */
  readonly type: string;
  readonly body: string;
}

interface Bundle {
  readonly script: string;
  readonly style: string;
}

const HTML = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Orrery</title>
<link rel="icon" href="icon.svg">
<link rel="stylesheet" href="page.css">
<script defer src="page.js"></script>
</head>
<body><div id="page"></div><noscript>This page needs JavaScript.</noscript></body>
</html>
`;

const ICON = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 24 24" fill="#3f7fd6">
<circle cx="12" cy="12" r="9" fill="none" stroke="#3f7fd6" stroke-width="1.6"/>
<circle cx="12" cy="12" r="3.6"/><circle cx="18.4" cy="5.6" r="2.8" fill="#e0862c"/>
</svg>
`;

let bundled: Bundle | undefined;

/** Returns the files of the page by their paths. They refer to each other by relative addresses. */
export function dashboardAssets(): ReadonlyMap<string, Asset> {
  bundled ??=
    typeof ORRERY_DASHBOARD === "undefined"
      ? bundleDashboard()
      : (JSON.parse(ORRERY_DASHBOARD) as Bundle);
  const html = { type: "text/html; charset=utf-8", body: HTML };
  return new Map([
    ["/", html],
    ["/index.html", html],
    ["/page.js", { type: "text/javascript; charset=utf-8", body: bundled.script }],
    ["/page.css", { type: "text/css; charset=utf-8", body: bundled.style }],
    ["/icon.svg", { type: "image/svg+xml", body: ICON }],
  ]);
}

/** Bundles `browser/`. It needs the sources and esbuild, which the published package lacks. */
export function bundleDashboard(): Bundle {
  const esbuild = createRequire(import.meta.url)("esbuild") as { buildSync: typeof buildSync };
  const folder = realpathSync(fileURLToPath(new URL("browser", import.meta.url)));
  const { outputFiles, metafile } = esbuild.buildSync({
    absWorkingDir: folder,
    entryPoints: ["./main.tsx", "./style/main.css"],
    outdir: "out",
    write: false,
    metafile: true,
    bundle: true,
    minify: true,
    format: "iife",
    target: "es2024",
    jsx: "automatic",
    legalComments: "none",
    logLevel: "warning",
  });
  const text = (end: string) => outputFiles.find(({ path }) => path.endsWith(end))?.text ?? "";
  const sources = Object.values(metafile.outputs)
    .flatMap(({ inputs }) => Object.entries(inputs))
    .flatMap(([file, { bytesInOutput }]) => (bytesInOutput > 0 ? [file] : []));
  const packages = sources.flatMap((file) => /^.*node_modules\/[^/]+/.exec(file) ?? []);
  const licences = [...new Set(packages)].sort().map((path) => {
    const licence = readFileSync(join(folder, path, "LICENSE"), "utf8").trim();
    return `/* Contains parts of ${basename(path)}.\n${licence} */\n`;
  });
  return { script: licences.join("") + text(".js"), style: COLOURS + text(".css") };
}

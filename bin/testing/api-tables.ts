import { describeMetrics } from "../../adapters/update-service/testing/metrics.js";
import { ROUTES } from "../../adapters/update-service/testing/routes.js";
import { markdownTable } from "../../core/text/words/index.js";
import { plain } from "./markdown.js";

const BLOCK =
  /^(<!-- npm run docs:cli writes (?:routes (\w+)|metrics) -->)\n[\s\S]*?^<!-- end -->$/gm;

/** Returns the page of the update service's API with current tables between its marks. */
export function withApiTables(page: string): string {
  return page.replace(BLOCK, (_, mark: string, section: string | undefined) =>
    [mark, section === undefined ? metricTable() : routeTable(section), "<!-- end -->"].join(
      "\n\n",
    ),
  );
}

const codes = (words: readonly string[]): string => words.map((word) => `\`${word}\``).join(", ");

function routeTable(section: string): string {
  const routes = ROUTES[section];
  if (routes === undefined) throw new Error(`ROUTES has no section ${section}`);
  return markdownTable(
    ["methods", "path", "effect"],
    routes.map(([methods, path, effect]) => [
      codes(methods.split(" ")),
      codes([shortened(path)]),
      effect,
    ]),
  );
}

/** The page explains `A` and `G`. */
const shortened = (path: string): string =>
  `/api${path}`
    .replace(/^\/api\/apps\/:app(?=\/)/, "A")
    .replace(/^A\/groups\/:group(?=\/)/, "G")
    .replace(/:(name|version)/g, (_, word: string) => word.toUpperCase())
    .replace(/:\w+/g, "ID");

const metricTable = (): string =>
  markdownTable(
    ["metric", "labels", "value"],
    describeMetrics().map(({ name, labelNames, help }) => [
      codes([name]),
      codes(labelNames),
      plain(help),
    ]),
  );

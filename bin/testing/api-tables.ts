import { describeMetrics } from "../../adapters/update-service/testing/metrics.js";
import { ROUTES } from "../../adapters/update-service/testing/routes.js";

const BLOCK =
  /^(<!-- npm run docs:cli writes (?:routes (\w+)|metrics) -->)\n[\s\S]*?^<!-- end -->$/gm;

/** Returns the page of the update service's API with current lists between its marks. */
export function withApiTables(page: string): string {
  return page.replace(BLOCK, (_, mark: string, section: string | undefined) =>
    [mark, section === undefined ? metricList() : routeList(section), "<!-- end -->"].join("\n\n"),
  );
}

const codes = (words: readonly string[]): string => words.map((word) => `\`${word}\``).join(", ");

function routeList(section: string): string {
  const routes = ROUTES[section];
  if (routes === undefined) throw new Error(`ROUTES has no section ${section}`);
  return routes
    .map(
      ([methods, path, effect]) =>
        `- \`${methods.replaceAll(" ", "|")} ${shortened(path)}\`: ${effect}`,
    )
    .join("\n");
}

/** The page explains `A` and `G`. */
const shortened = (path: string): string =>
  `/api${path}`
    .replace(/^\/api\/apps\/:app(?=\/)/, "A")
    .replace(/^A\/groups\/:group(?=\/)/, "G")
    .replace(/:(name|version)/g, (_, word: string) => word.toUpperCase())
    .replace(/:\w+/g, "ID");

const metricList = (): string => codes(describeMetrics().map(({ name }) => name));

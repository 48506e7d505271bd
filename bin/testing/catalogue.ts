import { readFileSync } from "node:fs";
import { posix } from "node:path";
import { parse } from "yaml";
import { markdownTable } from "../../core/text/words/index.js";
import { scenarioNames, scenarioSummary } from "../input/scenarios.js";
import { generatedFrom, page, plain } from "./markdown.js";

interface Sourced {
  readonly source?: readonly { readonly url: string }[];
}

/** The scenarios of the package by folder, in Markdown. */
export function catalogue(): string {
  const names = scenarioNames();
  const groups = [...new Set(names.map(posix.dirname))].sort();
  return page([
    generatedFrom("the files in scenarios/"),
    "# Scenario catalogue",
    `Orrery comes with ${names.length} scenarios. Each command that takes a scenario also takes one of these names, as in \`orrery run first-light\`. A scenario's file lists the \`facts\` that it takes from each source, and the \`assumptions\` that it adds.`,
    ...groups.flatMap((group) => [
      `## ${group === "." ? "General" : group}`,
      markdownTable(
        ["scenario", "what happens", "source"],
        names.filter((name) => posix.dirname(name) === group).map(rowOf),
      ),
    ]),
  ]);
}

function rowOf(name: string): string[] {
  const path = `../../scenarios/${name}.yaml`;
  const { source = [] }: Sourced = parse(readFileSync(new URL(path, import.meta.url), "utf8"));
  const urls = [...new Set(source.map(({ url }) => url))];
  return [
    `[\`${name}\`](${path})`,
    plain(scenarioSummary(name)),
    urls.map((url) => `[${labelOf(new URL(url))}](${url})`).join(", "),
  ];
}

/** Such as `etcd-io/etcd#855`, or the name of a site. */
function labelOf({ hostname, pathname }: URL): string {
  if (hostname !== "github.com") return hostname.replace(/^www\./, "");
  const [, owner, repository, kind, number] = pathname.split("/");
  return `${owner}/${repository}${kind === "issues" || kind === "pull" ? `#${number}` : ""}`;
}

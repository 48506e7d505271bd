import type { Judgement } from "../../../core/kernel/index.js";
import type { DrainForecast } from "../../../core/models/kubernetes/index.js";
import { propertyRows, verdictLine } from "../../../core/view/index.js";
import { type Html, page, plain, tag } from "../../page/index.js";
import {
  assumptionRows,
  drainRows,
  gapRows,
  type InputRemarks,
  nodesOf,
  timeRows,
  verdictText,
  withoutGaps,
  workloadRows,
  worstFirst,
} from "../drain-text.js";
import { rowsList } from "./rows.js";

/** Returns an HTML file with the answer of `orrery plan drain` for every node. @param origin - inputs, command and version */
export function drainPage(
  given: DrainForecast,
  input: InputRemarks,
  judgement: Judgement,
  origin: readonly (readonly [name: string, text: string])[],
): Html {
  const forecast = withoutGaps(given, input);
  const head = ["node", "answer", "pods", "why"].map((name) => tag("th", {}, name));
  const rows = worstFirst(forecast).map((drain) =>
    tag(
      "tr",
      {},
      tag("td", {}, plain(nodesOf(drain))),
      tag("td", { class: drain.verdict === "drains" ? "" : "stuck" }, plain(verdictText(drain))),
      tag("td", { "data-label": "pods" }, String(drain.pods)),
      tag("td", {}, rowsList([...drainRows(drain), ...timeRows(drain)])),
    ),
  );
  const workloads = workloadRows(forecast).map(([name, text]) =>
    tag("li", {}, tag("b", {}, plain(name)), plain(` ${text}`)),
  );
  return page({
    title: verdictLine(judgement),
    lead: rowsList([
      ...propertyRows(judgement),
      ...gapRows(input),
      ...assumptionRows(forecast, input),
      ...origin,
    ]),
    style: "td dl { margin: 0; } .stuck { color: var(--bad); }",
    sections: [
      ...(workloads.length === 0
        ? []
        : [{ id: "workloads", title: "Workloads", body: tag("ul", {}, ...workloads) }]),
      {
        id: "nodes",
        title: "Nodes",
        body: tag(
          "table",
          { class: "wordy" },
          tag("thead", {}, tag("tr", {}, ...head)),
          tag("tbody", {}, ...rows),
        ),
      },
    ],
  });
}

import type { Judgement } from "../../../core/kernel/index.js";
import type { RolloutForecast } from "../../../core/operate/plan/index.js";
import { counted, propertyRows, verdictLine } from "../../../core/view/index.js";
import { date, type Html, type PageSection, page, plain, tag } from "../../page/index.js";
import { rolloutRows, spanText, withoutSkipped } from "../rollout-text.js";
import { answer, bestPolicies, comparison } from "./answer.js";
import { completionBars, exposurePlot } from "./compare.js";
import { endOf } from "./counts.js";
import { downPlot, quorumPicture, zoneBars } from "./down.js";
import { heatMap, hostsPerRow } from "./heat-map.js";
import { note, rowsList } from "./rows.js";
import { schedules, troublesTable } from "./schedule.js";
import { statesKey, statesPlot, statesTrack } from "./states.js";
import { waitsBar } from "./waits.js";

/** Where the forecasts of a page come from, so that a reviewer can repeat them. */
export interface PlanOrigin {
  /** Name of the file or the context. */
  readonly inventory: string;
  readonly command: string;
  /** Of Orrery. */
  readonly version: string;
}

/**
 * Returns an HTML file with the answer of `orrery plan rollout`: sentences first, then pictures. Forecasts of the same release
 * with different policies are compared.
 */
export function rolloutPage(
  all: readonly RolloutForecast[],
  judgement: Judgement,
  origin?: PlanOrigin,
): Html {
  const forecasts = all.map(withoutSkipped);
  const [first] = forecasts;
  if (first === undefined) throw new Error("a page needs a forecast");
  return page({
    title: `${first.version === "" ? "Reboot of" : `Rollout of ${first.version} to`} ${counted(first.hosts, "host")}`,
    lead: verdictLead(judgement) + lead(forecasts, first),
    sections: [
      {
        id: "policies",
        title: "Times and risks",
        body: overview(forecasts),
      },
      ...forecasts.map(policySection),
      { id: "inputs", title: "Inputs", body: inputs(first, origin) },
      { id: "assumptions", title: "Assumptions", body: assumptions(forecasts) },
    ],
    time: {
      start: first.start,
      end: Math.max(...forecasts.map(endOf)),
      tracks: forecasts.map(statesTrack),
    },
  });
}

function verdictLead(judgement: Judgement): Html {
  const look = judgement.verdict === "passed" ? "answer" : "answer bad";
  const rows = propertyRows(judgement);
  const line = tag("p", { class: look }, plain(verdictLine(judgement)));
  return rows.length === 0 ? line : line + rowsList(rows);
}

function lead(forecasts: readonly RolloutForecast[], first: RolloutForecast): Html {
  const { futures, start } = first;
  const answers = forecasts.map((forecast) => {
    const name = forecasts.length === 1 ? "" : `${tag("strong", {}, plain(forecast.policy))}: `;
    return tag("p", { class: "answer" }, name, answer(forecast));
  });
  const source = `A forecast from ${counted(futures, "simulated run")} of a rollout that starts on ${date(start)}`;
  const zone = `times are in ${tag("span", { "data-zone": "" }, "UTC")}`;
  const best = forecasts.length === 1 ? "" : tag("p", { class: "answer" }, bestPolicies(forecasts));
  return `${best}${answers.join("")}${tag("p", { class: "faint" }, `${source}; ${zone}.`)}`;
}

function overview(forecasts: readonly RolloutForecast[]): Html {
  const [first] = forecasts;
  const found = spanText(first?.bad.foundAfter ?? 0);
  return [
    comparison(forecasts),
    tag("h3", {}, "Until all hosts run it"),
    note(
      "Each bar begins with the first host, and is pale until half of them run it. The thin line spans 90 % of the runs.",
    ),
    completionBars(forecasts),
    tag("h3", {}, "Hosts on a bad release, by the time until it is found"),
    note(`Counted from the first host that runs it. The dashed line is at ${found}.`),
    exposurePlot(forecasts),
  ].join("");
}

function policySection(forecast: RolloutForecast, i: number): PageSection {
  const isIdle = forecast.curves.granted[0]?.middle == null || forecast.done === forecast.hosts;
  const pictures = isIdle ? "" : policyPictures(forecast, i);
  return {
    id: `policy-${i + 1}`,
    title: forecast.policy,
    body: [
      terminalRows(forecast),
      troublesTable(forecast),
      tag("h3", {}, "Rules"),
      rowsList(forecast.rules.map(({ value, what }) => [what, value])),
      pictures,
      schedules(forecast),
    ].join(""),
  };
}

function inputs(
  { hosts, pods, skipped = [] }: RolloutForecast,
  origin: PlanOrigin | undefined,
): Html {
  const size = `${counted(hosts + skipped.length, "host")}, ${counted(pods, "pod")}`;
  if (origin === undefined) return rowsList([["inventory", size]]);
  return rowsList([
    ["inventory", `${origin.inventory}: ${size}`],
    ["command", origin.command],
    ["made by", `Orrery ${origin.version}`],
  ]);
}

/** Returns what the terminal shows, without what all forecasts have in common. */
function terminalRows(forecast: RolloutForecast): Html {
  const rows = rolloutRows(forecast).filter(
    ([name]) => !["measured", "assumed", "left out"].includes(name),
  );
  return rowsList(rows);
}

function policyPictures(forecast: RolloutForecast, i: number): Html {
  const { done, example, futures, quorum } = forecast;
  const end = endOf(forecast);
  const size = hostsPerRow(forecast);
  const before = done === 0 ? "" : ` Without the ${counted(done, "host")} that ran it before.`;
  return [
    tag("h3", {}, "Hosts by state and version"),
    statesKey(forecast, end),
    statesPlot(forecast, end),
    tag("p", { class: "told", "data-track": i }),
    tag("h3", {}, size === 1 ? "Host by host" : `Groups of up to ${size} hosts`),
    note(`In the run of seed ${example.seed}, one of ${futures}.${before}`),
    heatMap(forecast, end),
    tag("h3", {}, "Hosts down at the same time"),
    note(
      "Over time in the same run, so other runs may have more. Then the most in each zone: a bar is the median of all runs, and its thin line spans 90 % of them.",
    ),
    downPlot(forecast, end),
    zoneBars(forecast),
    quorum === null ? "" : `${tag("h3", {}, "Members of etcd")}${quorumPicture(quorum)}`,
    tag("h3", {}, "What hosts wait for"),
    waitsBar(forecast),
  ].join("");
}

function assumptions(forecasts: readonly RolloutForecast[]): Html {
  const rows = new Set(
    forecasts.flatMap((forecast) =>
      forecast.assumptions.map(
        ({ flag, measured, value, what }) =>
          `${what}: ${value}${measured ? `, measured in ${measured.source}` : ""}${flag && ` (change it with ${flag})`}`,
      ),
    ),
  );
  const leftOut = new Set(forecasts.flatMap((forecast) => forecast.leftOut));
  const list = (items: Iterable<string>): Html =>
    tag("ul", {}, ...[...items].map((item) => tag("li", {}, plain(item))));
  return `${list(rows)}${leftOut.size === 0 ? "" : `<h3>Left out</h3>${list(leftOut)}`}`;
}

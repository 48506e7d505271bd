import type { RolloutForecast } from "../../../core/operate/plan/index.js";
import { counted } from "../../../core/view/index.js";
import { date, type Html, plain, tag } from "../../page/index.js";
import {
  limitText,
  rangeText,
  spanText,
  spanWords,
  timesText,
  updatedOf,
} from "../rollout-text.js";
import { caveatLine, percent } from "../verdict-text.js";

/** Writes the answer for people who don't know the terminal's report: when it is done, and what can go wrong. */
export function answer(forecast: RolloutForecast): Html {
  const sentences = [plain(caveatLine(forecast)), doneSentence(forecast)];
  if (forecast.bad.running.high > 0 && forecast.version !== "")
    sentences.push(badSentence(forecast));
  if (forecast.away.most.high > 0) sentences.push(quorumSentence(forecast));
  sentences.push(limitsSentence(forecast));
  return sentences.filter((sentence) => sentence !== "").join(" ");
}

/** Names the best policies. */
export function bestPolicies(forecasts: readonly RolloutForecast[]): Html {
  const finished = forecasts.filter(
    ({ done, hosts, verdict }) => verdict === "done" && done < hosts,
  );
  if (finished.length === 0)
    return bad("With none of the policies all hosts are sure to get the release.");
  if (finished.length === 1) {
    const [only] = finished as [RolloutForecast];
    return plain(
      `Only with ${only.policy} all hosts get the release, after ${spanWords(only.all.middle)}.`,
    );
  }
  const all = Math.min(...finished.map((forecast) => forecast.all.middle));
  const running = Math.min(...finished.map((forecast) => forecast.bad.running.middle));
  const names = (is: (forecast: RolloutForecast) => boolean): string => {
    const found = finished.filter(is).map(({ policy }) => policy);
    if (found.length === forecasts.length) return "all of them";
    return [found.slice(0, -1).join(", "), found.at(-1)].filter((part) => part).join(" and ");
  };
  const fastest = names((forecast) => spanText(forecast.all.middle) === spanText(all));
  const safest = names((forecast) => forecast.bad.running.middle === running);
  const sentences = [
    `Hosts are done first with ${fastest}: after ${spanWords(all)}.`,
    `A bad release reaches the fewest hosts with ${safest}: ${running}.`,
  ];
  const members = finished.filter(({ quorum }) => quorum !== null);
  const keeps = names(({ quorum }) => quorum?.lostPpm === 0);
  if (members.length === 0) return plain(sentences.join(" "));
  if (keeps === "") {
    return `${plain(sentences.join(" "))} ${bad("Etcd may lose its quorum with each of them.")}`;
  }
  return plain([...sentences, `Etcd always keeps its quorum with ${keeps}.`].join(" "));
}

function doneSentence(forecast: RolloutForecast): Html {
  const { all, done, hosts, missing, never, start, unfinishedPpm, version } = forecast;
  if (done === hosts && forecast.verdict === "unknown") return "";
  if (done === hosts) return plain(`All ${counted(hosts, "host")} run ${version} already.`);
  if (missing.low >= hosts - done) {
    const [reason] = never;
    const goal = version === "" ? "reboots" : `gets ${version}`;
    return bad(`No host ever ${goal}${reason === undefined ? "" : `: ${reason.why}`}.`);
  }
  const when = `${plain(spanWords(all.middle))}, on ${date(start + all.middle)}`;
  const state = version === "" ? "have rebooted" : "run it";
  const provided = forecast.verdict === "unknown" ? "Apart from that, all" : "All";
  if (unfinishedPpm === 0) {
    return `${plain(`${provided} ${counted(hosts, "host")} ${state} after`)} ${when}.`;
  }
  const without = bad(`${rangeText(missing, String)} of ${counted(hosts, "host")} never get it`);
  return `${without}${plain(`; the others ${state} after`)} ${when}.`;
}

function badSentence({ bad: { foundAfter, installed, running } }: RolloutForecast): Html {
  const more = installed.middle === 0 ? "" : `, and on ${installed.middle} more after their reboot`;
  return plain(
    `A release found bad after ${spanWords(foundAfter)} runs on ${counted(running.middle, "host")} by then${more}.`,
  );
}

function quorumSentence({ quorum }: RolloutForecast): Html {
  if (quorum === null) return "";
  if (quorum.lostPpm > 0) {
    return bad(`Etcd loses its quorum in ${percent(quorum.lostPpm)} of the runs.`);
  }
  const { marginZero } = quorum;
  const but =
    marginZero.middle === 0
      ? ""
      : `, but for ${spanWords(marginZero.middle)} no further member may fail`;
  return plain(`Etcd keeps its quorum${but}.`);
}

function limitsSentence({ limits }: RolloutForecast): Html {
  // Another sentence is about the quorum.
  const broken = limits.filter(
    ({ holds, isUnknown, limit }) => !holds && !isUnknown && limit.kind !== "quorum",
  );
  const sentence = (title: string, some: typeof limits): Html[] =>
    some.length === 0
      ? []
      : [bad(`${title}: ${some.map(({ limit }) => limitText(limit)).join("; ")}.`)];
  const unknown = limits.filter(({ isUnknown }) => isUnknown);
  return [
    ...sentence("These limits are not met", broken),
    ...sentence("It is unknown whether these limits are met", unknown),
  ].join(" ");
}

function bad(text: string): Html {
  return tag("span", { class: "bad" }, plain(text));
}

/** Compares policies in a table, a row for each. */
export function comparison(forecasts: readonly RolloutForecast[]): Html {
  const found = spanText(forecasts[0]?.bad.foundAfter ?? 0);
  const heads = [
    "Policy",
    "Half of the hosts",
    "All hosts",
    `On a bad release found after ${found}`,
    "Down at once",
    "Etcd's quorum",
    ...(forecasts.some(({ limits }) => limits.length > 0) ? ["Limits"] : []),
  ];
  const rows = forecasts.map((forecast, i) => {
    const { limits } = forecast;
    const broken = limits.filter(({ holds }) => !holds).length;
    const cells = [
      ...times(forecast),
      plain(rangeText(forecast.bad.running, String)),
      plain(rangeText(forecast.away.most, String)),
      quorumCell(forecast),
      ...(heads.length < 7
        ? []
        : [broken === 0 ? "hold" : bad(`${broken} of ${limits.length} don't hold`)]),
    ];
    return tag(
      "tr",
      {},
      tag("th", { scope: "row" }, tag("a", { href: `#policy-${i + 1}` }, plain(forecast.policy))),
      ...cells.map((cell, at) => tag("td", { "data-label": heads[at + 1] }, tag("span", {}, cell))),
    );
  });
  const head = tag("tr", {}, ...heads.map((name) => tag("th", { scope: "col" }, plain(name))));
  return tag("table", {}, tag("thead", {}, head), tag("tbody", {}, ...rows));
}

function times(forecast: RolloutForecast): Html[] {
  const { all, done, half, hosts, missing, unfinishedPpm, verdict } = forecast;
  if (verdict === "unknown") return [bad("unknown"), bad("unknown")];
  if (done === hosts) return ["before", "before"];
  if (missing.low >= hosts - done) return [bad("never"), bad("never")];
  const last =
    unfinishedPpm === 0
      ? plain(timesText(all))
      : bad(`only ${rangeText(updatedOf(forecast), String)} of ${counted(hosts - done, "host")}`);
  return [plain(missing.middle > (hosts - done) / 2 ? "never" : timesText(half)), last];
}

function quorumCell({ quorum }: RolloutForecast): Html {
  if (quorum === null) return "no members";
  return quorum.lostPpm > 0 ? bad(`lost in ${percent(quorum.lostPpm)}`) : "kept";
}

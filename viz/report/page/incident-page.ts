import { DAY, SECOND } from "../../../core/kernel/index.js";
import {
  capitalised,
  counted,
  formatCount,
  formatDuration,
  type TraceNote,
} from "../../../core/view/index.js";
import {
  type CauseTests,
  claimText,
  leadOf,
  linesBesideSteps,
  lineText,
  remarksOf,
  type Story,
  type StoryStep,
  storyOf,
} from "../../analysis/incident/index.js";
import { simplified } from "../../analysis/lanes/index.js";
import type { Timeline } from "../../analysis/timeline/index.js";
import { type Html, json, type PageSection, page, plain, tag } from "../../page/index.js";
import { changeOf } from "../change.js";
import { clockText, datedText, dayText } from "../clock.js";
import type { Report, ReportContext } from "../data.js";
import { noteSubject } from "../notes.js";
import { orreryLine, replayCommand, reportOf } from "../report.js";
import { serviceLists } from "../service.js";
import { titleOf } from "../text.js";
import type { Incident } from "./incident.js";
import { incidentOf, type TimelineIncident } from "./of-timeline.js";
import { picture } from "./picture.js";
import { recordTable } from "./record-table.js";
import { originalLine } from "./records.js";
import { scriptText } from "./script-text.js";
import { stateList } from "./state-list.js";
import { INCIDENT_STYLE } from "./style.js";
import { historySections, traceSections } from "./trace-section.js";
import { type WhatIfRuns, whatIfSection } from "./what-if.js";

/** Width of the picture until the script knows that of the screen, in pixels. */
const WIDTH = 900;

/** What the page says about a log besides its records. */
export interface IncidentPageContext extends ReportContext {
  /** The program that wrote the log, with its version. */
  readonly program?: string;
  /** The words after `orrery` that make the log, if the reader has none. */
  readonly run?: readonly string[];
  /** The run with one thing changed at a time. */
  readonly whatIf?: WhatIfRuns;
  readonly tests?: CauseTests;
  /** The messages and file calls of its programs. */
  readonly trace?: readonly TraceNote[];
}

/**
 * Returns an HTML file that explains the incident of a log: the cause in a sentence, the moments that led to it, a picture over
 * time, and the records around them. It has less than 1 MB, and works without a network.
 */
export function incidentPage(timeline: Timeline, context: IncidentPageContext = {}): Html {
  const told = incidentOf(timeline, context.tests);
  const { incident, stories } = told;
  const report = reportOf(timeline, context);
  const moment = incident.problems[0]?.loss ?? { at: incident.end, seq: null };
  const view = incident.problems[0]?.view ?? ([0, incident.end] as const);
  const marks = incident.problems[0]?.marks ?? [];
  const shown = { at: moment.at, isUnfolded: false, marks, view, width: WIDTH };
  const now = tag("span", { "data-now": "" }, plain(clockText(incident.start, moment.at)));
  const script = scriptText();
  const hasProblem = incident.problems.length > 0;
  const sections: PageSection[] = [
    ...(hasProblem ? [{ id: "story", title: "What led to it", body: storySection(told) }] : []),
    ...changeSections(timeline),
    {
      id: "over-time",
      title: "Over time",
      body: [
        buttons(hasProblem),
        tag("div", { id: "overview" }),
        tag("div", PICTURE, picture(sketched(incident), shown)),
        folded(incident, told.lanesLeftOut, report.service ? "hosts" : "hosts and units"),
        versionsKey(incident),
      ].join(""),
    },
    ...historySections(timeline),
    ...traceSections(context.trace ?? timeline.trace),
    ...serviceSections(report, incident),
    {
      id: "state",
      title: "State",
      body: `<p class="faint">At ${now}</p>${tag("div", { id: "state-now" }, stateList(incident, moment.at, false))}`,
    },
    {
      id: "records",
      title: "Records",
      body: [
        tag("p", { class: "faint" }, plain(recordsNote(told, report))),
        FILTER,
        tag(
          "div",
          {
            id: "record-list",
            tabindex: 0,
            role: "region",
            "aria-label": "Records around the moment",
          },
          recordTable(incident, moment),
        ),
      ].join(""),
    },
    ...(context.whatIf === undefined || stories[0]?.problem == null
      ? []
      : [
          {
            id: "what-if",
            title: "What would have prevented it",
            body: whatIfSection(context.whatIf, stories[0].problem.spans, incident.end),
          },
        ]),
    { id: "notes", title: "Notes", body: savedNotes(report, incident) + notes(now) },
    { id: "again", title: "See it yourself", body: again(timeline, report, context, moment.seq) },
  ];
  return page({
    title: titleOf(report),
    lead: lead(timeline, stories[0] ?? storyOf(timeline), report, incident),
    sections,
    style: INCIDENT_STYLE,
    ...(script === null ? {} : { script }),
  }).replace("<main>", `${dataOf(incident)}${MOMENT}<main>`);
}

function changeSections(timeline: Timeline): PageSection[] {
  const change = changeOf(timeline);
  if (change === null) return [];
  const row = (name: string, cells: readonly string[]): Html =>
    tag("tr", {}, ...cells.map((cell) => tag(name, {}, plain(cell))));
  const tables = change.tables.map(({ heads, rows }) =>
    tag("table", {}, tag("thead", {}, row("th", heads)), ...rows.map((cells) => row("td", cells))),
  );
  return [{ id: "change", title: change.title, body: tables.join("<br>") }];
}

/** Entries of each list of an update service. */
const LISTED_MAX = 30;

function serviceSections({ service }: Report, { start }: Incident): PageSection[] {
  const lists = service ? serviceLists(service, (at) => datedText(start, at), LISTED_MAX) : [];
  return lists.map(({ title, rows }) => {
    const items = rows.map(
      ([label, text]) => tag("dt", {}, plain(label)) + tag("dd", {}, plain(text)),
    );
    return { id: title.toLowerCase(), title, body: tag("dl", {}, ...items) };
  });
}

/** Bars of the picture that readers without scripts see. The script draws all. */
const SKETCHED_MAX = 600;

function sketched(incident: Incident): Incident {
  const open = incident.lanes.filter(({ isPlain }) => !isPlain);
  const each = Math.max(5, Math.floor(SKETCHED_MAX / Math.max(1, open.length)));
  const lanes = open.map((lane) => ({ ...lane, bars: simplified(lane.bars, each) }));
  return { ...incident, lanes };
}

function dataOf(incident: Incident): Html {
  return `<script type="application/json" id="incident">${json(incident)}</script>`;
}

const MOMENT = tag(
  "div",
  {
    id: "moment",
    class: "keys",
    "data-script": "",
    hidden: "",
    role: "group",
    "aria-label": "Selected moment",
  },
  button("earlier", "←", "Previous record"),
  tag("output", { id: "moment-text" }),
  button("later", "→", "Next record"),
);

const PICTURE = {
  id: "picture",
  class: "keys",
  tabindex: 0,
  role: "group",
  "aria-label": "Picture over time. Arrow keys select records, + and - zoom.",
} as const;

const buttons = (hasProblem: boolean): Html =>
  tag(
    "div",
    { class: "buttons keys", "data-script": "", hidden: "" },
    hasProblem ? button("problem", "Problem", "Show the time of the problem (Enter)") : "",
    button("all", "Whole log", "Show the whole log (0)"),
    button("in", "+", "Zoom in (+)"),
    button("out", "−", "Zoom out (-)"),
    button("left", "‹", "Show earlier times (Shift ←)"),
    button("right", "›", "Show later times (Shift →)"),
  );

const FILTER = tag(
  "label",
  { class: "filter", "data-script": "", hidden: "" },
  "Only with ",
  '<input id="filter" type="search" placeholder="a host, a unit, a word">',
);

function button(what: string, text: string, title: string): Html {
  return tag("button", { type: "button", "data-do": what, title, "aria-label": title }, text);
}

/** The answer: the sentence of the worst problem, and what the log is. */
function lead(timeline: Timeline, story: Story, report: Report, { start }: Incident): Html {
  const seed = report.seed === null ? [] : [`seed ${report.seed}`];
  const length = formatDuration(report.duration);
  const time =
    start === null
      ? `${length} of simulated time`
      : `${length} from ${dayText(start, 0)}, ${clockText(start, 0, 0)}; all times are UTC`;
  const hosts = counted(
    (report.service?.hosts.flatMap(({ names }) => names) ?? report.hosts).length,
    "host",
  );
  const isFine = story.rootCause.kind === "none";
  return [
    report.cutShort === undefined ? "" : tag("p", {}, tag("strong", {}, plain(report.cutShort))),
    ...leadOf(timeline, story).map((sentence) =>
      tag(
        "p",
        { class: `sentence${sentence.length >= 170 ? " long" : ""}${isFine ? " fine" : ""}` },
        plain(`${sentence}.`),
      ),
    ),
    tag("p", { class: "faint" }, plain([...seed, hosts, time].join(" · "))),
    ...(report.service?.notKnown ?? []).map((gap) =>
      tag("p", { class: "faint" }, plain(`Not known: ${gap}.`)),
    ),
  ].join("");
}

function storySection({ earlier, incident, others, stories }: TimelineIncident): Html {
  const [worst, ...rest] = stories;
  const list = rest.map((story, i) =>
    tag(
      "details",
      { "data-problem": i + 1 },
      tag("summary", {}, plain(`${story.sentence}.`)),
      stepsList(story.steps, incident),
    ),
  );
  const more = others > 0 ? tag("p", { class: "faint" }, `and ${others} more`) : "";
  return [
    worst === undefined ? "" : stepsList(worst.steps, incident),
    ...(worst === undefined ? [] : remarksOf(worst)).map((remark) =>
      tag("p", {}, plain(`${capitalised(remark)}.`)),
    ),
    worst === undefined ? "" : furtherLines(worst, incident),
    list.length === 0 ? "" : tag("h3", {}, "Other problems"),
    ...list,
    more,
    earlier.length === 0 ? "" : tag("h3", {}, "Earlier"),
    ...earlier.map((sentence) => tag("p", {}, plain(`${sentence}.`))),
  ].join("");
}

/** These are often effects, so they come after the steps, each with its time. */
function furtherLines(story: Story, { start }: Incident): Html {
  const time = (at: number): string => clockText(start, at);
  const lines = linesBesideSteps(story)
    .toSorted((a, b) => a.from - b.from)
    .map((line) =>
      tag("p", {}, tag("samp", {}, plain(`${time(line.from)} ${lineText(line, time)}`))),
    );
  return lines.length === 0 ? "" : [tag("h3", {}, "More lines of the logs"), ...lines].join("");
}

function stepsList(steps: readonly StoryStep[], { start, end }: Incident): Html {
  const time = (at: number) =>
    start !== null && end > DAY ? datedText(start, at).slice(5) : clockText(start, at);
  const items = steps.map((step) => {
    const { at, role, seq, source } = step;
    return tag(
      "li",
      { class: role },
      tag(
        "a",
        { href: `#${seq}`, "data-seq": seq },
        tag("time", {}, plain(time(at))),
        " ",
        tag("span", {}, plain(claimText(step))),
      ),
      source === undefined ? "" : tag("samp", {}, plain(originalLine(source))),
    );
  });
  return tag("ol", { class: "steps" }, ...items);
}

/** Offers the lanes that are folded at first. */
function folded({ lanes }: Incident, leftOut: number, what: string): Html {
  const plainLanes = lanes.filter(({ isPlain }) => isPlain);
  const missing =
    leftOut === 0 ? "" : tag("p", { class: "faint" }, `The picture lacks ${leftOut} more ${what}.`);
  if (plainLanes.length === 0) return missing;
  const hosts = plainLanes.filter(({ group }) => group === "host").length;
  const units = plainLanes.filter(({ group }) => group === "unit").length;
  const others = plainLanes.length - hosts - units;
  const words = [
    ...(hosts > 0 ? [counted(hosts, "more host")] : []),
    ...(units > 0 ? [counted(units, "more unit")] : []),
    ...(others > 0 ? [counted(others, "other lane")] : []),
  ].join(" and ");
  const attributes = { type: "button", "data-do": "unfold", "aria-pressed": "false" };
  return `<p data-script hidden>${tag("button", attributes, `Show ${words}`)}</p>${missing}`;
}

function versionsKey({ versions }: Incident): Html {
  if (versions.length < 2) return "";
  const items = versions.map((version, i) =>
    tag("span", {}, tag("b", { class: `line v${i % 5}` }), plain(`OS ${version}`)),
  );
  return tag("div", { class: "key" }, ...items);
}

function recordsNote({ incident, leftOut }: TimelineIncident, { service }: Report): string {
  const count = formatCount(incident.records.length);
  if (leftOut === 0)
    return `The page has all ${count} records of the log, without ${service ? "routine requests and replies" : "its periodic checkpoints"}.`;
  const rest = formatCount(leftOut);
  return `The page has the ${count} records nearest to the moments above. It lacks ${rest} others, which are in the log.`;
}

/** The notes from the replay. They are part of the file, while those of its reader are in the address. */
function savedNotes(report: Report, { start, end }: Incident): Html {
  const time = (at: number) => (start !== null && end > DAY ? datedText : clockText)(start, at);
  const items = (report.notes ?? []).map((note) => {
    const subject = plain(noteSubject(note, time));
    // By time, because the page of a long log may lack the record.
    const link = note.record && tag("a", { href: `#@${note.record.at / SECOND}` }, subject);
    return tag("p", {}, link ?? subject, "<br>", plain(note.text));
  });
  return items.join("");
}

function notes(now: Html): Html {
  return [
    `<div data-script hidden><label for="note">Note at ${now}</label>`,
    '<textarea id="note" rows="2"></textarea>',
    '<p class="faint">The address of this page contains your notes and the selected moment. Copy it to share them.</p></div>',
    tag("div", { id: "notes-list" }),
  ].join("");
}

/** Commands for the folder in which the page was made. */
function again(
  timeline: Timeline,
  report: Report,
  context: IncidentPageContext,
  seq: number | null,
): Html {
  const { path: log = null, program, run } = context;
  const rows: [string, string | null][] = [
    ["run it", run === undefined ? null : orreryLine(...run)],
    [
      "step through it",
      replayCommand(timeline, { ...context, commandLine: orreryLine }, seq ?? undefined),
    ],
    ["run it again", log === null || report.log !== "run" ? null : orreryLine("verify", log)],
    ["log", log],
    ["log hash", report.sum],
    ["state hash", report.state],
    ["written by", program === undefined ? null : `Orrery, ${program}`],
    ["records", formatCount(report.records)],
  ];
  const items = rows.flatMap(([name, text]) =>
    text === null ? [] : [tag("dt", {}, plain(name)), tag("dd", {}, tag("code", {}, plain(text)))],
  );
  return tag("dl", {}, ...items);
}

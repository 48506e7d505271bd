import { formatDuration, type HostView, printable } from "../../../core/view/index.js";
import { isImported } from "../../analysis/incident/index.js";
import { type Line, lineOf, type Span, span, toWidth } from "../cells.js";
import { type Election, type RaftFacts, raftFactsAt } from "../raft-facts.js";
import type { HostColumn, HostTable } from "./host-table.js";
import { nameCell, roleCell } from "./hosts.js";
import { rule, type Scene } from "./scene.js";

/** The etcd members: roles, terms, votes and logs. */
export const raftTable: HostTable = {
  columns: raftColumns,
  leastImportant: ["APPLIED", "FOR", "LAST ENTRY", "COMMIT"],
  rows: ({ view }) => view.hosts.filter((host) => host.etcd !== null),
};

function raftColumns(scene: Scene, width: number): HostColumn[] {
  const { votes, logs } = raftFactsAt(scene.timeline, scene.ui.cursor);
  const { timeline } = scene;
  const hosts = raftTable.rows(scene);
  const longest = hosts.reduce((most, { name }) => Math.max(most, name.length), 6);
  const name = Math.min(longest, width < 100 ? 12 : 24);
  const number = (read: (host: HostView) => number | undefined): HostColumn["cell"] => {
    return (host) =>
      read(host) === 0 && isImported(timeline)
        ? ["?", "dim"]
        : [String(read(host) ?? ""), host.power === "up" ? "plain" : "dim"];
  };
  return [
    { title: "MEMBER", width: name, cell: nameCell },
    { title: "ROLE", width: 9, cell: roleCell },
    { title: "FOR", width: 8, cell: (host) => [inRole(host, scene), "dim"] },
    { title: "TERM", width: 5, align: "right", cell: number(({ etcd }) => etcd?.term) },
    {
      title: "VOTED FOR",
      width: name + 7,
      cell: (host) => {
        const vote = votes.get(host.name);
        if (vote === undefined) return ["", "dim"];
        const isNow = vote.term === host.etcd?.term;
        return [`${printable(vote.candidate)} (t${vote.term})`, isNow ? "plain" : "dim"];
      },
    },
    {
      title: "LEADER",
      width: name,
      cell: ({ etcd }) => [printable(timeline.memberName(etcd?.lead ?? "")), "plain"],
    },
    { title: "COMMIT", width: 8, align: "right", cell: number(({ etcd }) => etcd?.commit) },
    { title: "APPLIED", width: 8, align: "right", cell: number(({ etcd }) => etcd?.applied) },
    {
      title: "LAST ENTRY",
      width: 11,
      align: "right",
      cell: (host) => [logText(logs, host), "dim"],
    },
  ];
}

function inRole({ etcd }: HostView, { ui }: Scene): string {
  return etcd === null ? "" : formatDuration(ui.clock - etcd.since);
}

/** The last entry of a member's log. The log has it only at starts and elections, so it may be outdated. */
function logText(logs: RaftFacts["logs"], { name, etcd }: HostView): string {
  const log = logs.get(name);
  return log === undefined || log.index < (etcd?.commit ?? 0) ? "" : `${log.index} (t${log.term})`;
}

/** The last elections: who stood, who voted for it and who did not. */
export function electionLines(scene: Scene, width: number, height: number): Line[] {
  const { elections } = raftFactsAt(scene.timeline, scene.ui.cursor);
  const title = rule(scene, "units", "elections", "the latest first", width);
  if (elections.length === 0) {
    const none = lineOf([span(" no election is in the log up to here", "dim")], width);
    return [title, none].slice(0, height);
  }
  const first = Math.min(scene.ui.unitScroll, Math.max(0, elections.length - height + 1));
  const shown = elections.slice(first, first + height - 1);
  return [title, ...shown.map((election) => electionLine(election, width))];
}

function electionLine(election: Election, width: number): Line {
  const { term, candidate, yes, no, won, onlyAsked } = election;
  const votes: Span[] = [
    span(` ${yes.size} yes`, "good"),
    span(`: ${[...yes].map(printable).join(" ")}`),
  ];
  if (no.size > 0)
    votes.push(span(`  ${no.size} no`, "warn"), span(`: ${[...no].map(printable).join(" ")}`));
  const [sign, style] = won
    ? (["won ", "good"] as const)
    : onlyAsked
      ? (["asked", "dim"] as const)
      : (["lost", "bad"] as const);
  return lineOf(
    [
      span(` term ${String(term).padEnd(4)}`, "dim"),
      span(`${toWidth(printable(candidate), 12)} `, "bold"),
      span(toWidth(sign, 6), style),
      ...votes,
    ],
    width,
  );
}

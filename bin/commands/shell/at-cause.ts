import { openLog } from "../../../adapters/files/orlog/index.js";
import { type LogRecord, type Micros, SECOND } from "../../../core/kernel/index.js";
import { fieldsOf, hostsOfFault, printable, textOf } from "../../../core/view/index.js";
import type { Scenario } from "../../../sim/scenario/index.js";
import { storyOf } from "../../../viz/analysis/incident/index.js";
import { Timeline } from "../../../viz/analysis/timeline/index.js";
import { commandLine } from "../../terminal/invocation.js";
import { consentWords } from "./stored-run.js";

function isDown(records: readonly LogRecord[], host: string, at: Micros): boolean {
  const changes = records.filter(
    (each) => each.host === host && each.at <= at && /^host\.(up|down)$/.test(each.kind),
  );
  return changes.at(-1)?.kind === "host.down";
}

/** The lines of `check --out` that offer a shell where the story of a log begins. A run without programs has none. */
export function shellAtCause(log: string | null, scenario: Scenario): string[] {
  const opened = log === null || scenario.programs === undefined ? null : openLog(log);
  if (log === null || !opened?.ok || opened.value.header.kind !== "run") return [];
  const records = [...opened.value.records()];
  const timeline = Timeline.of(opened.value.header, records);
  const { steps } = storyOf(timeline);
  const cause = steps.find(({ role }) => role === "origin") ?? steps[0];
  const at = cause?.at ?? timeline.duration;
  const { fault } = fieldsOf(records.find(({ seq }) => seq === cause?.seq)?.data);
  const servers = records.flatMap(({ kind, host, data }) =>
    kind === "program.started" && textOf(fieldsOf(data), "unit") !== "" ? host : [],
  );
  // A step of the client, or a fault of the network, may name no server.
  const named = [
    cause?.host ?? "",
    ...hostsOfFault(fieldsOf(fault), timeline.names),
    ...steps.map(({ host }) => host),
  ];
  const host = named.find((name) => servers.includes(name)) ?? servers[0];
  if (host === undefined) return [];
  const disk = isDown(records, host, at) ? ["--disk"] : [];
  const words = [
    log,
    "--at",
    `${at / SECOND}s`,
    "--host",
    host,
    ...disk,
    ...consentWords(scenario, log),
  ];
  return ["  a shell at the cause:", `    ${printable(commandLine("shell", ...words))}`];
}

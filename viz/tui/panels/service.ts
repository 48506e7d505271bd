import { printable } from "../../../core/view/index.js";
import { explainServed, sentenceOf, servedWords } from "../../analysis/explain/index.js";
import { phaseAt, type ServiceHistory, servedStanding } from "../../analysis/timeline/index.js";
import { countsText } from "../../report/index.js";
import { type Line, lineOf, restyle, type Style, span, toWidth, wrapText } from "../cells.js";
import { scrollTo } from "./host-table.js";
import { rule, type Scene } from "./scene.js";

/** By the status of a rollout, or the standing of a host. */
const STYLES: ReadonlyMap<string, Style> = new Map([
  ["done", "good"],
  ["running", "accent"],
  ["updating", "accent"],
  ["paused", "warn"],
  ["stalled", "bad"],
  ["halted", "bad"],
  ["failed", "bad"],
]);

/** The hosts of an update service, each with what it does or waits for. */
export function servedHostLines(
  serviceHistory: ServiceHistory,
  scene: Scene,
  width: number,
  height: number,
): Line[] {
  const { ui } = scene;
  const { ids } = serviceHistory;
  const first = scrollTo(ui.host, ids.length, height - 1);
  const rows = ids.slice(first, first + height - 1).map((id, i) => {
    const host = serviceHistory.host(id, ui.cursor);
    const name = toWidth(
      printable((host ?? serviceHistory.host(id))?.name ?? id),
      width < 100 ? 12 : 24,
    );
    const text = host && servedWords(serviceHistory, host, ui.cursor).join(": ");
    const style =
      host && STYLES.get(servedStanding(host, serviceHistory.rolloutOf(host.groupKey, ui.cursor)));
    const line = lineOf(
      [span(` ${name} `, "bold"), span(printable(text ?? "not seen yet"), style)],
      width,
    );
    return first + i === ui.host
      ? restyle(line, ui.panel === "hosts" ? "select" : "selectDim")
      : line;
  });
  return [
    rule(
      scene,
      "hosts",
      "hosts",
      ids.length === 0 ? "none" : `${ui.host + 1} of ${ids.length}`,
      width,
    ),
    ...rows,
  ];
}

/** The rollout that each group has at the cursor, the newest first. */
export function servedRolloutLines(
  serviceHistory: ServiceHistory,
  scene: Scene,
  width: number,
  height: number,
): Line[] {
  const { cursor, unitScroll } = scene.ui;
  const current = serviceHistory.rollouts
    .filter((each) => serviceHistory.rolloutOf(each.groupKey, cursor) === each)
    .reverse();
  const first = Math.max(0, Math.min(unitScroll, current.length - height + 1));
  const rows = current.slice(first, first + height - 1).map((rollout) => {
    const status = printable(phaseAt(rollout, cursor)?.status ?? "");
    const counts = countsText(
      serviceHistory.isBlind ? null : serviceHistory.counts(rollout, cursor),
    );
    const title = printable(` ${rollout.version} to ${rollout.group} `);
    return lineOf(
      [span(title, "bold"), span(status, STYLES.get(status)), span(`  ${counts}`)],
      width,
    );
  });
  return [rule(scene, "units", "rollouts", "", width), ...rows];
}

/** The selected host, and its history with the newest record first. */
export function servedDetails(
  serviceHistory: ServiceHistory,
  { timeline, ui, clock }: Scene,
  width: number,
): Line[] {
  const why = explainServed(timeline, serviceHistory, serviceHistory.ids[ui.host] ?? "", ui.cursor);
  const history = (why?.moments ?? []).map(
    ({ at, seq }) => `${clock.format(at)} ${timeline.describe(timeline.store.indexOfSeq(seq))}`,
  );
  return [why === null ? "not seen yet" : `${sentenceOf(why)}. ${why.next}`, ...history.reverse()]
    .flatMap((text) => wrapText(printable(text), width - 2))
    .map((text) => lineOf([span(` ${text}`)], width));
}

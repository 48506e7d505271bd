import type { LogRecord, Micros } from "../../../core/kernel/index.js";
import { factFields, typedFact } from "../../../core/view/index.js";
import { API_HOST } from "../../scenario/index.js";
import { harmKeyOf, type PodFix, type Tested, type TestedPods } from "../counts/tested.js";
import type { Broken } from "../properties/broken.js";
import { auditOfFact } from "./audit-fact.js";
import type { Unserved } from "./failed-requests.js";
import { chooseWrites } from "./operator-writes.js";
import type { RunJudge } from "./run-judge.js";

const PODS_ARE_READY = "all pods are ready again";

/** Fails a run at whose end a pod is not ready. That goes before a halt of the rollout, which is only its consequence. */
export class PodsJudge implements RunJudge {
  /** By their words without numbers and quotes, so that each is told once. */
  readonly #harms = new Map<string, string>();
  readonly #fixes = new Map<string, PodFix>();
  /** The latest event of each pod. */
  readonly #events = new Map<string, number>();
  readonly #writes: LogRecord[] = [];
  #unready: LogRecord | null = null;
  #hasStarted = false;
  #remarks: Omit<TestedPods, "harms" | "fixes"> = {};

  constructor(private readonly seed: number) {}

  record(record: LogRecord): void {
    const { kind, seq, data } = record;
    if (kind === "rollout.started") this.#hasStarted = true;
    // Containers often fail at the first start, until those that they need are up.
    if (kind === "kubelet.event" && this.#hasStarted) this.#noteEvent(record, seq);
    if (kind === "kubelet.untested") this.#noteUntested(factFields(kind, data).text);
    if (kind === "api.wrote") this.#writes.push(record);
    if (kind.startsWith("api.") || kind === "program.spun") this.#noteOfApi(record);
    // Only the client records these kinds.
    if (kind === "program.unserved") this.#noteFixes([(data as Unserved).fix ?? []].flat());
    if (kind !== "program.audited") return;
    const audit = auditOfFact(data);
    const { outcome, usesHeadless } = audit;
    if (usesHeadless) this.#remarks = { ...this.#remarks, usesHeadless };
    if (outcome === "unready") this.#unready = record;
    // What helps a failed request does not help a worse failure.
    if (outcome === "unready" || outcome === "lost") this.#fixes.clear();
    if ("fixes" in audit) this.#noteFixes(audit.fixes);
  }

  #noteEvent({ data }: LogRecord, seq: number): void {
    const { pod, reason, text } = factFields("kubelet.event", data);
    this.#events.set(pod, seq);
    if (reason !== "probe-failed" && reason !== "struck") this.#harms.set(harmKeyOf(text), text);
  }

  #noteUntested(text: string): void {
    const { untested = [] } = this.#remarks;
    if (!untested.includes(text))
      this.#remarks = { ...this.#remarks, untested: [...untested, text] };
  }

  #noteOfApi(record: LogRecord): void {
    const { kind, fields } = typedFact(record);
    if (kind === "api.missed") this.#remarks = { ...this.#remarks, diallerOfApi: fields.workload };
    if (kind === "api.forbidden")
      this.#remarks = {
        ...this.#remarks,
        refusals: [...(this.#remarks.refusals ?? []), fields.text],
      };
    if (kind === "program.spun" && record.host === API_HOST)
      this.#remarks = { ...this.#remarks, spins: [...(this.#remarks.spins ?? []), fields.place] };
  }

  #noteFixes(fixes: readonly PodFix[]): void {
    for (const fix of fixes) this.#fixes.set(JSON.stringify(fix), fix);
  }

  get tested(): Partial<Tested> {
    const [harms, fixes] = [[...this.#harms.values()], [...this.#fixes.values()]];
    const operators = chooseWrites(this.#writes, this.seed);
    return { pods: { harms, fixes, ...this.#remarks, ...(operators && { operators }) } };
  }

  brokenAt(at: Micros, ends: boolean): Broken | null {
    if (!ends || this.#unready === null) return null;
    const [detail = "", ...others] = factFields("program.audited", this.#unready.data).detail.split(
      "\n",
    );
    const event = this.#events.get(detail.replace(/ .*/s, "")) ?? [];
    const claims = [event, this.#unready.seq].flat();
    const cause = others.length > 0 && { cause: `Also, ${others.join("; ")}` };
    return { kind: "eventually", name: PODS_ARE_READY, detail, at, claims, ...cause };
  }
}

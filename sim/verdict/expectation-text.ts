import { activeUnitText } from "../../core/view/index.js";
import type { Expectation, MeasureKind, Scenario } from "../scenario/index.js";
import { DURATION_MAX } from "../scenario/index.js";

/** Upper end of a count that is open in the file. */
export const COUNT_MAX = 1_000_000;

type Counted = Extract<Expectation, { readonly count: unknown }>;

/** Describes an expectation in words. */
export function describe(expectation: Expectation, scenario: Scenario): string {
  const moment = momentOf(expectation, scenario);
  switch (expectation.kind) {
    case "quorum":
      return `quorum ${expectation.is} ${moment}`;
    case "invariant":
      return `${expectation.name} ${expectation.is}`;
    case "leads":
      return `${scenario.hosts[expectation.host]?.name ?? ""} leads ${moment}`;
    case "unit-steps": {
      const { unit, what, steps } = expectation;
      return `${what} of ${unit} are ${steps.join(", ") || "none"} ${moment}`;
    }
    case "terms":
    case "led":
    case "outage":
    case "errors":
    case "requests":
    case "facts": {
      const { low, high } = expectation.value;
      const show = (value: number) => showValue(expectation.kind, value);
      const most = expectation.kind === "outage" ? DURATION_MAX : COUNT_MAX;
      return `${measureName(expectation)} ${range(low, high, most, show)} ${moment}`;
    }
    default: {
      const { count } = expectation;
      const wanted =
        count === "all" ? "all" : range(count.low, count.high, COUNT_MAX, (value) => `${value}`);
      return `${wanted} ${whatIsCounted(expectation, scenario)} ${moment}`;
    }
  }
}

function whatIsCounted(expectation: Counted, scenario: Scenario): string {
  switch (expectation.kind) {
    case "unit-active": {
      const { unit, on } = expectation;
      const hosts = on?.map((host) => scenario.hosts[host]?.name ?? "").join(", ");
      return `${activeUnitText(unit)}${hosts === undefined ? "" : ` on ${hosts}`}`;
    }
    case "unit-copies":
      return `copies of one ${expectation.unit}`;
    case "unit-spread":
      return `hosts with ${expectation.unit}`;
    case "containers": {
      const { containers, on } = expectation;
      const hosts = on?.map((host) => scenario.hosts[host]?.name ?? "").join(", ");
      return `containers ${containers}${hosts === undefined ? "" : ` on ${hosts}`}`;
    }
    case "keys": {
      const { keys, holding } = expectation;
      return `keys ${keys}${holding === null ? "" : ` = ${holding}`}`;
    }
    case "hosts-on":
      return `hosts on ${expectation.version}`;
    default:
      return expectation.kind.replace("-", " ");
  }
}

/** What each kind of expectation measures. Logs store these words. */
export const MEASURE_NAMES: Readonly<Record<MeasureKind["kind"], string>> = {
  terms: "terms begun",
  led: "time with a leader",
  outage: "longest time without a write",
  errors: "requests of users that failed",
  requests: "requests to members",
  facts: "facts",
};

function measureName(measure: MeasureKind): string {
  const name = MEASURE_NAMES[measure.kind];
  if (measure.kind !== "facts") return name;
  return `${name} ${measure.fact}${measure.of === null ? "" : ` of ${measure.of}`}`;
}

/** Formats a measured value with its unit. */
export function showValue(kind: MeasureKind["kind"], value: number): string {
  switch (kind) {
    case "terms":
    case "errors":
    case "requests":
    case "facts":
      return `${value}`;
    case "led":
      return `${value / 10_000} %`;
    case "outage":
      return `${value / 1_000_000} s`;
  }
}

function range(low: number, high: number, most: number, show: (value: number) => string): string {
  if (low === high) return show(low);
  if (high >= most) return `at least ${show(low)}`;
  return low === 0 ? `at most ${show(high)}` : `${show(low)} to ${show(high)}`;
}

function momentOf({ when }: Expectation, scenario: Scenario): string {
  const seconds = (time: number) => `${time / 1_000_000} s`;
  switch (when.kind) {
    case "by":
    case "at":
      return `${when.kind} ${seconds(when.time)}`;
    case "end":
      return `at the end (${seconds(scenario.duration)})`;
    case "throughout":
    case "sometime":
      return `${when.kind} ${seconds(when.from)} to ${seconds(when.until)}`;
  }
}

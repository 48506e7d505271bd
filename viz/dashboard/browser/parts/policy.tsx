import type { ReactNode } from "react";
import { type NebraskaPolicy, UNCOUNTED_UPDATES } from "../../../../core/models/update/index.js";
import { needsSlowStart, soakOf } from "../../../../core/operate/update-server/index.js";
import { counted, exactDuration } from "../../../../core/view/index.js";
import { hostsText, shareText } from "../words.js";
import { Badge, Facts } from "./layout.js";

/** A policy in words. */
export function PolicyFacts({ policy }: { policy: NebraskaPolicy }): ReactNode {
  const { waves, throttle, halt = {}, maxUpdatesPerPeriod: max } = policy;
  const rules = [
    halt.failures !== undefined && counted(halt.failures, "failed host"),
    halt.rate !== undefined && `${shareText(halt.rate)} failed updates`,
    halt.silent !== undefined && counted(halt.silent, "silent host"),
  ];
  const steps = waves?.map(({ at, share, machines }) => {
    const of = machines ? ` of ${counted(machines.length, "named host")}` : "";
    return `${shareText(share)}${of} ${at === 0 ? "at once" : `after ${exactDuration(at)}`}`;
  });
  return (
    <Facts
      of={{
        Updates: !policy.updatesEnabled && <Badge tone="warn">disabled</Badge>,
        Waves: steps?.map((step) => <div key={step}>{step}</div>),
        Throttle:
          !waves &&
          throttle &&
          `${shareText(throttle.from)} at once, all after ${exactDuration(throttle.over)}`,
        Rate:
          max < UNCOUNTED_UPDATES
            ? `at most ${hostsText(max)} at a time and per ${exactDuration(policy.periodInterval)}`
            : "no limit",
        "Slow start": needsSlowStart(policy) ? (
          <>
            <Badge tone="warn">recommended</Badge> All hosts have a release before one is missed.
          </>
        ) : (
          policy.slowStart && "a release spreads as hosts survive it"
        ),
        "Halt rules": rules.filter(Boolean).join(", or ") || "none",
        "Update timeout": exactDuration(policy.updateTimeout),
        "Safe mode": policy.safeMode && "one host at a time until the release has worked",
        Stage: policy.stage,
        "Soak time": soakOf(policy) ? (
          exactDuration(soakOf(policy))
        ) : (
          <>
            <Badge tone="warn">recommended</Badge> A release that fails late can reach every host.
          </>
        ),
        "Silent hosts": policy.keepsPlaces && "always keep their places",
        "Office hours":
          policy.officeHours && `Monday to Friday, 9:00 to 17:00 (${policy.timezone})`,
      }}
    />
  );
}

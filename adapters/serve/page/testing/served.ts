import { readFileSync } from "node:fs";
import { expect, onTestFinished } from "vitest";
import { servedAgain } from "../../../../bin/testing/again.js";
import { INVARIANTS } from "../../../../core/checks/cluster/index.js";
import type { GroupView, ReleaseView } from "../../../../core/dashboard/index.js";
import { APP_ID as appId } from "../../../../core/host/index.js";
import { type LogRecord, MINUTE } from "../../../../core/kernel/index.js";
import type { NebraskaPolicy } from "../../../../core/models/update/index.js";
import type { Change, RolloutAction } from "../../../../core/operate/update-server/index.js";
import { NO_FAULTS, parseScenario } from "../../../../sim/index.js";
import { withoutEnd } from "../../cluster/cluster.js";
import { Control } from "../../cluster/control.js";
import { ServedWorld } from "../../cluster/world.js";
import { SimulatedSource, withOwnService } from "../source.js";

/** The text of a scenario that comes with Orrery. */
export const shipped = (name: string): string =>
  readFileSync(new URL(`../../../../scenarios/${name}.yaml`, import.meta.url), "utf8");

/** Four hosts, a good release and a bad one. */
export const small = (os = ""): string => `orrery: 1
name: small
duration: 1h
reboot: { strategy: reboot }
hosts: [{ group: web, count: 4, os: { version: 1.0.0${os} } }]
releases: [{ version: 1.0.0 }, { version: 2.0.0 }, { version: 3.0.0, defects: [{ kind: panic-on-boot }] }]
update:
  first_check: 10s..40s
  check_every: 1m..2m
  groups: { stable: { channel: stable, version: 1.0.0 }, other: { channel: beta, version: 2.0.0 } }
`;

/** Serves a scenario without ports, on a clock that the test moves. */
export function serve(text: string, { hasPlanner = false, seed = 1 } = {}) {
  const parsed = parseScenario(text, { file: "test", invariants: Object.keys(INVARIANTS) });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.diagnostics));
  const scenario = withoutEnd(withOwnService(parsed.value));
  const records: LogRecord[] = [];
  /** The packets that have reached the update service. */
  const arrivals: LogRecord[] = [];
  const [ignore, forbidden] = [(): void => {}, (why?: unknown) => expect.unreachable(String(why))];
  const world = new ServedWorld({
    scenario,
    seed,
    plan: NO_FAULTS,
    speed: 0,
    urlOf: String,
    changed: ignore,
    silenceChanged: ignore,
    fleetChanged: ignore,
    serviceChanged: ignore,
    onError: forbidden,
    failed: forbidden,
    observer: {
      record: (record) => records.push(JSON.parse(JSON.stringify(record))),
      stimulus: (record) => record.host === "update" && arrivals.push(structuredClone(record)),
    },
  });
  const control = new Control({ world, addressOf: String, saveLog: forbidden, stop: forbidden }, 1);
  const source = new SimulatedSource(world, control, "orrery ctl");
  const { simulation } = world;
  if (!hasPlanner) source.close();
  onTestFinished(() => source.close());
  world.start();
  const change = (what: Change) => source.change(what, "ada");
  const group = () =>
    source.overview().apps[0]?.groups.find(({ id }) => id === "stable") as GroupView;
  const rollout = () => source.rollout(group().rollout ?? 0);
  return {
    scenario,
    source,
    records,
    arrivals,
    change,
    group,
    rollout,
    cluster: () => source.overview().cluster,
    hosts: () => source.hosts({ offset: 0, limit: 100 }).hosts,
    wait: (minutes: number) => simulation.advance(simulation.at + minutes * MINUTE),
    publish: (releaseId: string | null) =>
      change({ kind: "publish", appId, channelId: "stable", releaseId }),
    steer: (action: RolloutAction) =>
      change({ kind: "steer-rollout", rollout: group().rollout ?? 0, action }),
    setPolicy: (rules: Partial<NebraskaPolicy>) =>
      change({
        kind: "put-group",
        appId,
        group: { ...group(), policy: { ...group().policy, ...rules } },
      }),
    add(id: string, version: string) {
      const like = source.overview().apps[0]?.releases[0] as ReleaseView;
      const release = { ...like, id, version, url: "", sizeBytes: 0 };
      return change({ kind: "put-release", appId, release, isApproved: true });
    },
    /** No check has failed, and the log alone gives the same run. */
    verify(): void {
      simulation.advance(simulation.at);
      expect(simulation.invariants.violations).toEqual([]);
      expect(servedAgain(scenario, records, simulation.at)).toEqual({
        records,
        stateHash: simulation.stateHash(),
      });
    },
  };
}

import {
  compareNebraskaVersions,
  EVENT_RESULT,
  EVENT_TYPE,
  fcosGraph,
  type Instance,
  nextPackage,
  type OmahaRequest,
  targetOf,
} from "../../models/update/index.js";
import { ARCHES } from "./catalog.js";
import { addStray, askService, groupOf } from "./checks.js";
import { FCOS_APP_ID } from "./defaults.js";
import { follow, hostRecord } from "./hosts.js";
import { appScopes, type GroupScope, type Step } from "./step.js";

// Zincati's requests are translated to Omaha's, so that one policy decides for all hosts. Each host gets a graph of its own: the
// release that it runs, and an edge to the next one if it has a grant.

/**
 * Zincati reports no errors, but it stops checking while it has an update. A host that checks again after so many offers has
 * rolled back from the release, or cannot deploy it.
 */
const OFFERS_MAX = 3;

/** Answers `GET /v1/graph`. The track of a host is `STREAM/GROUP` if a group has that, and else its stream. */
export function answerGraph(
  step: Step,
  query: fcosGraph.GraphQuery,
  address: string,
): fcosGraph.GraphReply {
  const { stream, basearch, node_uuid: host, os_version: version, os_checksum: payload } = query;
  const arch = basearch === "x86_64" ? "amd64" : ARCHES.find((name) => name === basearch);
  if (!stream || !arch || !host || !version || !payload) return { ok: false, status: 400 };
  const apps = appScopes(step.state).filter(({ app }) => app.dialect === "zincati");
  const [scope] = [`${stream}/${query.group}`, stream].flatMap((track) =>
    apps.flatMap((app) => groupOf(app, track, arch) ?? []),
  );
  if (scope === undefined)
    addStray(step, { appId: apps[0]?.app.id ?? FCOS_APP_ID, track: stream, arch, host });
  const isImage = query.oci === true;
  const next =
    scope &&
    check(step, scope, { host, version, address, isImage, platform: query.platform ?? "" });
  const { ageIndex, scheme } = fcosGraph.METADATA;
  const nodes = [{ version, payload }, ...(next ? [next] : [])].map((release, age) => ({
    ...release,
    metadata: { [ageIndex]: String(age), [scheme]: isImage ? "oci" : "checksum" },
  }));
  return { ok: true, graph: { nodes, edges: next ? [[0, 1]] : [] } };
}

interface Asker {
  readonly host: string;
  readonly version: string;
  readonly address: string;
  readonly platform: string;
  /** It boots a container image, and no OSTree commit. */
  readonly isImage: boolean;
}

/** Returns the release that a host is granted. */
function check(
  step: Step,
  scope: GroupScope,
  { host, version, address, platform, isImage }: Asker,
): Omit<fcosGraph.GraphNode, "metadata"> | undefined {
  const { app, group, records } = scope;
  const record = records.hosts.get(host);
  if (record !== undefined && record.offers >= OFFERS_MAX) record.boots += 1;
  const target = targetOf(app, group);
  const isBehind = target !== null && compareNebraskaVersions(version, target.version) < 0;
  const next = isBehind ? nextPackage("fixed", app, group, target, version) : undefined;
  const payload = records.releases.get(next?.id ?? "")?.spec[isImage ? "image" : "commit"];
  const updateCheck = !isBehind || Boolean(payload);
  // If the two versions differ, the update is complete. If not, it was cancelled or, after a reboot, rolled back.
  const known = app.instances.get(host);
  const previousVersion = version === known?.lastUpdateVersion ? known.version : version;
  const events = [
    { type: EVENT_TYPE.updateComplete, result: EVENT_RESULT.successReboot, previousVersion },
  ];
  const request = { ...pingOf(scope, host, version), events, updateCheck };
  const response = askService(step, scope, request, { alias: "", address, platform });
  if (!updateCheck)
    follow(step, scope, [{ kind: "service.denied", host, reason: "no-package", earliest: null }]);
  const isGranted = response.updateCheck?.status === "ok";
  return isGranted && next && payload ? { version: next.version, payload } : undefined;
}

/** A host that asks for a reboot has staged its update. */
export function reportStaged(step: Step, scope: GroupScope, { host, version }: Instance): void {
  const events = [{ type: EVENT_TYPE.updateComplete, result: EVENT_RESULT.success }];
  askService(
    step,
    scope,
    { ...pingOf(scope, host, version), events },
    hostRecord(step, scope, host),
  );
}

function pingOf(
  { app, group, records }: GroupScope,
  machineId: string,
  version: string,
): OmahaRequest {
  const bootId = String(records.hosts.get(machineId)?.boots ?? 0);
  return {
    appId: app.id,
    track: group.track,
    machineId,
    bootId,
    version,
    events: [],
    ping: true,
    updateCheck: false,
  };
}

/** Chooses the nodes whose pods a listing looks at. All pods of a large cluster are too many to list each minute. */
import type { ResidentsRequest } from "../messages.js";
import type { NodeWatch, ServerState } from "../state.js";
import { type AppScope, appScopes } from "../step.js";
import { nodeOfHost } from "./listing.js";

/** Each look is a process, and a listing must end within a minute. More nodes take turns. */
const WATCHED_MAX = 40;

const WITNESSES_MAX = 5;

/** The looks that belong to the next listing. */
export function dueResidents(state: ServerState): ResidentsRequest[] {
  const watched: NodeWatch[] = [];
  const witnesses: string[] = [];
  for (const scope of appScopes(state)) {
    const open = [...(scope.records.watches?.values() ?? [])].filter(
      ({ phase }) => phase !== "proven",
    );
    watched.push(...open.filter(({ host }) => nodeOfHost(state, host)?.isReady));
    for (const version of new Set(open.filter(needsWitnesses).map((watch) => watch.version)))
      witnesses.push(...witnessesOf(state, scope, version));
  }
  const due = new Map<string, readonly string[]>(witnesses.map((node) => [node, []]));
  for (const { host, node, residents } of watched
    .sort((a, b) => turnOf(a) - turnOf(b))
    .slice(0, WATCHED_MAX))
    due.set(nodeOfHost(state, host)?.name ?? node, residents?.expected ?? []);
  return [...due].map(([node, expected]) => ({ node, expected }));
}

const needsWitnesses = ({ residents }: NodeWatch): boolean =>
  residents !== undefined && (residents.loss !== null || residents.excused.length > 0);

/** A first look must precede the reboot. Then come the nodes in doubt, and then those with the oldest looks. */
function turnOf({ phase, residents }: NodeWatch): number {
  if (residents === undefined) return -2;
  return phase === "away" ? -1 : residents.lookedAt;
}

const hasWorked = (watch: NodeWatch | undefined): boolean =>
  watch?.wasReady === true && !watch.residents?.isUncompared;

/** Some ready nodes that show whether a DaemonSet fails without a release. If all have that, those on which it has worked. */
export function witnessesOf(
  state: ServerState,
  { app, records }: AppScope,
  version: string,
): string[] {
  const updated = new Map<string, NodeWatch | undefined>();
  for (const instance of app.instances.values()) {
    const [node, watch] = [nodeOfHost(state, instance.host), records.watches?.get(instance.host)];
    if (node === undefined) continue;
    const hasBooted = watch?.version === version && watch.bootId !== node.bootId;
    if (hasBooted || instance.version === version) updated.set(node.name, watch);
  }
  const ready = [...(state.cluster?.nodes.values() ?? [])]
    .filter(({ isReady }) => isReady)
    .map(({ name }) => name)
    .sort();
  const without = ready.filter((name) => !updated.has(name));
  const found = without.length > 0 ? without : ready.filter((name) => hasWorked(updated.get(name)));
  // Names begin with their pool, and pools run different DaemonSets.
  const stride = Math.ceil(found.length / WITNESSES_MAX);
  return found.filter((_, index) => index % stride === 0);
}

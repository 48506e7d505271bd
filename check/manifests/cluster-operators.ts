/** Finds the operators of some namespaces among the objects of a live cluster, with all that they need to run. */
import { isController } from "../../adapters/inventory/index.js";
import { listNames } from "../../core/view/index.js";

/**
 * The kind of an object that stands for a listing which has failed. The result names its `reason` as untested.
 * One with `isOperator` stands for an operator that was not read, which is no warning.
 */
export const UNLISTED = "Unlisted";

/** The annotation on an operator's own Service, which the client uses only if `--service` names it. */
export const OF_OPERATOR = "orrery/of-operator";

type Labels = Readonly<Record<string, string>>;

interface Reference {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
  readonly controller?: boolean;
}

interface Rule {
  readonly apiGroups?: readonly string[];
  readonly resources?: readonly string[];
  readonly verbs: readonly string[];
}

/** An object as the API has listed it, with the keys that are read here. */
export interface Listed {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string | undefined;
    readonly uid?: string;
    readonly labels?: Labels | undefined;
    readonly annotations?: Labels | undefined;
    readonly ownerReferences?: readonly Reference[];
  };
  readonly spec?: unknown;
  readonly status?: unknown;
  /** Of a role. */
  readonly rules?: readonly Rule[] | null;
  readonly aggregationRule?: unknown;
  /** Of a binding. */
  readonly roleRef?: { readonly kind: string; readonly name: string };
  readonly subjects?: readonly { kind: string; name: string; namespace?: string }[];
  /** Of an {@link UNLISTED}. */
  readonly reason?: string;
  readonly isOperator?: true;
}

/** What to read of a cluster. */
export interface Scope {
  readonly namespaces: readonly string[];
  /** Whether the real API will run, without which no operator can. */
  readonly api?: boolean | undefined;
  readonly without?: readonly string[] | undefined;
}

/** Lists a resource of one namespace, or of all. A failure gives one {@link UNLISTED}. */
export type List = (resource: string, namespace?: string) => Promise<readonly Listed[]>;

interface Resource {
  readonly group: string;
  readonly plural: string;
}

/** A custom resource, and the workloads that run its operator. */
interface Managed {
  readonly custom: Listed;
  readonly definition: Listed;
  readonly operators: readonly Listed[];
}

const WORKLOAD = /^(?:Deployment|StatefulSet|DaemonSet|ReplicaSet|ReplicationController|Job|Pod)$/;
const RBAC = "rbac.authorization.k8s.io";
const DEFINITIONS = "customresourcedefinitions.apiextensions.k8s.io";
/** What an operator's namespace has beside the kinds that are listed in all namespaces. */
const OF_OPERATORS = ["configmaps", "serviceaccounts", `roles.${RBAC}`, `rolebindings.${RBAC}`];
/** The API refuses a definition in a group of Kubernetes without this annotation. */
const APPROVAL = "api-approved.kubernetes.io";

const groupOf = ({ apiVersion }: { apiVersion: string }): string =>
  apiVersion.includes("/") ? apiVersion.replace(/\/.*/, "") : "";

function ownerOf({ metadata: { ownerReferences = [] } }: Listed): Reference | undefined {
  return ownerReferences.find(({ controller }) => controller) ?? ownerReferences[0];
}

function resourceOf(definition: Listed): Resource {
  const { group, names } = Object(definition.spec);
  return { group, plural: names.plural };
}

const podOf = ({ kind, spec }: Listed): { serviceAccountName?: string; containers?: object[] } =>
  (kind === "Pod" ? spec : Object(spec).template?.spec) ?? {};

const accountOf = (workload: Listed): string =>
  `${workload.metadata.namespace}/${podOf(workload).serviceAccountName ?? "default"}`;

const binds = ({ subjects = [], metadata }: Listed, workload: Listed): boolean =>
  subjects.some(
    ({ kind, name, namespace = metadata.namespace }) =>
      kind === "ServiceAccount" && `${namespace}/${name}` === accountOf(workload),
  );

/** A pod of a pipeline that has ended must not bring its operator, which would run that pipeline again. */
function isRunning({ kind, spec, status }: Listed): boolean {
  if (kind === "Job") return Object(status).active > 0;
  return Object(spec).replicas !== 0 && !/^(?:Succeeded|Failed)$/.test(Object(status).phase);
}

const covers = ({ apiGroups = [], resources = [] }: Rule, { group, plural }: Resource): boolean =>
  apiGroups.some((each) => each === "*" || each === group) &&
  resources.some((each) => each === "*" || each === plural);

/** The roles that a workload has in a namespace. */
function rolesOf(
  workload: Listed,
  namespace: string | undefined,
  all: readonly Listed[],
): Listed[] {
  const near = all.filter(
    (each) => groupOf(each) === RBAC && (each.metadata.namespace ?? namespace) === namespace,
  );
  const bound = near.filter((each) => binds(each, workload)).map(({ roleRef }) => roleRef);
  return near.filter(({ kind, metadata }) =>
    bound.some((each) => each?.kind === kind && each.name === metadata.name),
  );
}

/** An aggregated role such as `edit` names the group of each operator, so it tells none from another. */
const namesResource = (roles: readonly Listed[], resource: Resource): boolean =>
  roles
    .flatMap(({ rules, aggregationRule }) => (aggregationRule ? [] : (rules ?? [])))
    .some((rule) => covers(rule, resource) && rule.apiGroups?.includes(resource.group));

/**
 * No object says who its operator is. So this takes the workloads that may list the custom resource, and may create what that owns.
 * Tools such as Argo CD may do anything, so a role that names the resource goes first.
 */
function candidatesFor(
  custom: Resource,
  made: Resource,
  namespace: string | undefined,
  all: readonly Listed[],
): Listed[] {
  const ofRbac = all.filter((each) => groupOf(each) === RBAC);
  const able = all
    .filter((each) => /^(?:Deployment|StatefulSet)$/.test(each.kind) && isRunning(each))
    .map((workload) => ({ workload, roles: rolesOf(workload, namespace, ofRbac) }))
    .filter(({ roles }) => {
      const may = (verb: string, resource: Resource): boolean =>
        roles
          .flatMap(({ rules }) => rules ?? [])
          .some(
            (rule) =>
              covers(rule, resource) && rule.verbs.some((each) => each === "*" || each === verb),
          );
      return may("list", custom) && may("create", made);
    });
  const naming = able.filter(({ roles }) => namesResource(roles, custom));
  return (naming.length > 0 ? naming : able).map(({ workload }) => workload);
}

/** Finds the operators of the chosen namespaces, and keeps what it could not read. */
class OperatorSearch {
  /** By resource and namespace. */
  readonly #listings = new Map<string, readonly Listed[]>();
  /** By kind and reason, the custom resources whose operator was not read. */
  readonly #unread = new Map<string, { kind: string; why: string; names: Set<string> }>();

  constructor(
    private readonly all: readonly Listed[],
    private readonly scope: Scope,
    private readonly list: List,
  ) {}

  /** An {@link UNLISTED} for each failed listing, and for each operator that does not run. */
  get unlisted(): Listed[] {
    const failed = [...this.#listings.values()].flat().filter(({ kind }) => kind === UNLISTED);
    const unread = [...this.#unread].map(([key, { kind, why, names }]): Listed => {
      const reason = `the operator of the ${kind} ${listNames([...names])}: ${why}`;
      return { ...unlistedOf(key, reason), isOperator: true };
    });
    return [...failed, ...unread];
  }

  async listed(resource: string, namespace?: string): Promise<readonly Listed[]> {
    const key = `${resource} ${namespace}`;
    const objects = this.#listings.get(key) ?? (await this.list(resource, namespace));
    this.#listings.set(key, objects);
    return objects;
  }

  /** What an operator needs in its own namespace. */
  async settingsIn(home: string): Promise<Listed[]> {
    const lists: (readonly Listed[])[] = [];
    for (const resource of OF_OPERATORS) lists.push(await this.listed(resource, home));
    return lists.flat();
  }

  /** It also follows the owners of custom resources, because some operators make their pods through a further one. */
  async find(): Promise<Managed[]> {
    const { namespaces, without = [] } = this.scope;
    const queue = this.all
      .filter((each) => WORKLOAD.test(each.kind) && isRunning(each))
      .filter(({ metadata: { namespace = "" } }) => namespaces.includes(namespace))
      .filter(({ metadata }) => !without.includes(metadata.name))
      .map((child) => ({
        child,
        made: { group: groupOf(child), plural: `${child.kind.toLowerCase()}s` },
      }));
    const seen = new Set<string>();
    const found: Managed[] = [];
    for (const { child, made } of queue) {
      const owner = ownerOf(child);
      // The groups of the built-in controllers have no dot, and that of a definition must have one.
      if (owner === undefined || !groupOf(owner).includes(".") || seen.has(owner.uid)) continue;
      seen.add(owner.uid);
      const managed = await this.#read(owner, made, child.metadata.namespace);
      if (typeof managed === "string") this.#noteUnread(owner, managed);
      else {
        found.push(managed);
        queue.push({ child: managed.custom, made: resourceOf(managed.definition) });
      }
    }
    // An installer such as OLM owns an operator, and needs its catalogs to make that again.
    const installers = found.flatMap(({ operators }) => operators.flatMap((o) => ownerOf(o) ?? []));
    return found.filter(({ custom }) => !installers.some(({ uid }) => uid === custom.metadata.uid));
  }

  #noteUnread({ kind, name }: Reference, why: string): void {
    const key = `${kind}: ${why}`;
    const entry = this.#unread.getOrInsert(key, { kind, why, names: new Set() });
    entry.names.add(name);
  }

  /** A text says why its operator cannot run. */
  async #read(
    owner: Reference,
    made: Resource,
    namespace: string | undefined,
  ): Promise<Managed | string> {
    const { api, namespaces, without = [] } = this.scope;
    if (!api) return "to run it, add --api to --context";
    const definitions = await this.listed(DEFINITIONS);
    const definition = definitions.find(
      ({ spec }) => Object(spec).group === groupOf(owner) && Object(spec).names.kind === owner.kind,
    );
    if (definition === undefined) return failureIn(definitions) ?? "its kind has no definition";
    const candidates = candidatesFor(resourceOf(definition), made, namespace, this.all);
    const operators = candidates.filter(({ metadata }) => !without.includes(metadata.name));
    if (candidates.length === 0) return "no workload has the roles for it";
    if (operators.length === 0) return "it was left out";
    if (new Set(operators.map(accountOf)).size > 1)
      return `${listNames(operators.map(({ metadata }) => metadata.name))} have the roles for it, so leave out the others with --without`;
    const siblings = await this.listed(definition.metadata.name, namespace);
    const custom = siblings.find(({ metadata }) => metadata.uid === owner.uid);
    if (custom === undefined) return failureIn(siblings) ?? `that ${owner.kind} no longer exists`;
    const home = operators[0]?.metadata.namespace ?? "";
    // Without its roles or settings, the operator would fail for no fault of its own.
    const failure = failureIn(namespaces.includes(home) ? [] : await this.settingsIn(home));
    return failure ? `${failure} in ${home}` : { custom, definition, operators };
  }
}

export const unlistedOf = (name: string, reason: string): Listed => ({
  apiVersion: "orrery/v1",
  kind: UNLISTED,
  metadata: { name },
  reason,
});

const failureIn = (listing: readonly Listed[]): string | undefined =>
  listing.find(({ kind }) => kind === UNLISTED)?.reason;

/** Whether a Service or a budget is for the pods of a workload. */
function selects({ kind, spec, metadata }: Listed, workload: Listed): boolean {
  const { selector } = Object(spec);
  const wanted = Object.entries((kind === "Service" ? selector : selector?.matchLabels) ?? {});
  const { labels = {} } = Object(workload.spec).template.metadata ?? {};
  return (
    metadata.namespace === workload.metadata.namespace &&
    wanted.length > 0 &&
    wanted.every(([key, value]) => labels[key] === value)
  );
}

/** The namespace of an operator is chosen whole, so this leaves out what belongs to its other workloads. */
function withoutNeighbours(near: readonly Listed[], operators: readonly Listed[]): Listed[] {
  const withChildren = (owners: readonly Listed[]): Listed[] => [
    ...owners,
    ...near.filter((each) => owners.some(({ metadata }) => metadata.uid === ownerOf(each)?.uid)),
  ];
  const family = withChildren(withChildren(operators));
  const others = near.filter((each) => WORKLOAD.test(each.kind) && !family.includes(each));
  const bindings = near.filter((each) => operators.some((operator) => binds(each, operator)));
  // A name may also be in an argument or a variable.
  const wordsIn = (workloads: readonly Listed[]): Set<string> =>
    new Set(workloads.flatMap(({ spec }) => JSON.stringify(spec).split(/[^\w.-]+/)));
  const [ownWords, otherWords] = [wordsIn(family), wordsIn(others)];
  return near.filter((each) => {
    const { kind, metadata } = each;
    // A controller of reboots runs no program, but its settings count.
    if (WORKLOAD.test(kind))
      return (
        family.includes(each) ||
        (kind !== "Pod" && podOf(each).containers?.some((one) => isController(Object(one))))
      );
    if (kind === "Service" || kind === "PodDisruptionBudget")
      return operators.some((operator) => selects(each, operator));
    if (kind === "ServiceAccount")
      return operators.map(accountOf).includes(`${metadata.namespace}/${metadata.name}`);
    if (kind === "RoleBinding") return bindings.includes(each);
    if (kind === "Role") return bindings.some(({ roleRef }) => roleRef?.name === metadata.name);
    if (kind === "PersistentVolumeClaim") return ownWords.has(metadata.name);
    // An operator may know the name of its settings by itself.
    return kind !== "ConfigMap" || ownWords.has(metadata.name) || !otherWords.has(metadata.name);
  });
}

/** An operator does not start unless each kind that it watches is defined. Those are of its own groups, or its roles name them. */
function definitionsFor(
  found: readonly Managed[],
  definitions: readonly Listed[],
  all: readonly Listed[],
): Listed[] {
  const groups = new Set(found.map(({ custom }) => groupOf(custom)));
  const roles = found.flatMap(({ custom, operators }) =>
    operators.flatMap((each) => rolesOf(each, custom.metadata.namespace, all)),
  );
  return definitions
    .filter((each) => groups.has(resourceOf(each).group) || namesResource(roles, resourceOf(each)))
    .map(({ apiVersion, kind, spec, metadata: { name, labels, annotations = {} } }) => {
      const approval = annotations[APPROVAL];
      const kept = approval === undefined ? undefined : { [APPROVAL]: approval };
      return { apiVersion, kind, metadata: { name, labels, annotations: kept }, spec };
    });
}

/** A backup or a topic owns no pod, so it is not read. */
function otherKindsOf(found: readonly Managed[], definitions: readonly Listed[]): Listed[] {
  const read = found.map(({ definition }) => definition);
  const groups = read.map((each) => resourceOf(each).group);
  const others = definitions.filter(
    (each) => !read.includes(each) && groups.includes(resourceOf(each).group),
  );
  return [...new Set(others.map((each) => resourceOf(each).group))].map((group) => ({
    ...unlistedOf(group, `any custom resources of ${group} that own no pods`),
    isOperator: true,
  }));
}

/** Adds the custom resources that own pods or workloads of the chosen namespaces, their operators, and the namespaces of those. */
export async function withOperators(
  all: readonly Listed[],
  scope: Scope,
  list: List,
): Promise<{ objects: Listed[]; namespaces: string[] }> {
  const search = new OperatorSearch(all, scope, list);
  const found = await search.find();
  const operators = [...new Set(found.flatMap((each) => each.operators))];
  const homeOf = ({ metadata }: Listed): string => metadata.namespace ?? "";
  const homes = [...new Set(operators.map(homeOf))].filter((h) => !scope.namespaces.includes(h));
  const ofHomes: Listed[] = [];
  for (const home of homes) {
    const isHome = (each: Listed): boolean => homeOf(each) === home;
    const objects = [...all.filter(isHome), ...(await search.settingsIn(home))];
    ofHomes.push(...withoutNeighbours(objects, operators.filter(isHome)));
  }
  const marked = (each: Listed): Listed => {
    if (each.kind !== "Service" || !operators.some((one) => selects(each, one))) return each;
    const annotations = { ...each.metadata.annotations, [OF_OPERATOR]: "true" };
    return { ...each, metadata: { ...each.metadata, annotations } };
  };
  const definitions = found.length > 0 ? await search.listed(DEFINITIONS) : [];
  const objects = [
    ...[...all.filter((each) => !homes.includes(homeOf(each))), ...ofHomes].map(marked),
    ...definitionsFor(found, definitions, all),
    ...found.map(({ custom: { status: _, ...custom } }) => custom),
    ...search.unlisted,
    ...otherKindsOf(found, definitions),
  ];
  return { objects, namespaces: [...scope.namespaces, ...homes] };
}

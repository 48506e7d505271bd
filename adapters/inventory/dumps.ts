import type { Doubt } from "../../core/operate/capacity/index.js";

/** What to read of a folder. */
export interface Dump {
  /** `kind` is that of objects which name none, in lower case; "" if the path doesn't say. */
  readonly files: readonly { readonly path: string; readonly kind: string }[];
  readonly doubts: readonly Doubt[];
}

/** The kinds that plans need, with the names of their files and folders in the dumps, without dashes. */
const KINDS = new Map([
  ...[
    ..."node pod poddisruptionbudget persistentvolume persistentvolumeclaim csinode".split(" "),
    ..."namespace deployment replicaset replicationcontroller statefulset daemonset".split(" "),
    ..."machineconfigpool plan mutatingwebhookconfiguration validatingwebhookconfiguration".split(
      " ",
    ),
  ].map((kind) => [`${kind}s`, kind] as const),
  ["priorityclasses", "priorityclass"],
  ["resourcequotas", "resourcequota"],
  ["resourcequota", "resourcequota"],
  ["nodepools", "nodepool"],
  ["virtualmachineinstances", "virtualmachineinstance"],
  ...["replica", "volume", "setting"].map((kind) => [`${kind}s`, kind] as const),
  ["services", "service"],
  ["limitranges", "limitrange"],
  ["node", "node"],
  ["pod", "pod"],
  ["systemPods", "pod"],
  ["pdb", "poddisruptionbudget"],
  ["pdbs", "poddisruptionbudget"],
  ["pvs", "persistentvolume"],
  ["pvcs", "persistentvolumeclaim"],
]);

const kindNamed = (name = ""): string | undefined =>
  KINDS.get(name.replace(/\..*/, "").replaceAll("-", ""));

const lacksPods = (reason: string): Doubt => ({ about: "pods", reason, kind: "pod" });
const lacksBudgets = (reason: string): Doubt => ({
  about: "evictions",
  reason,
  kind: "poddisruptionbudget",
});

/** Unlike `kubectl get pdb`, it names the kind of an empty list, and prints no list if it is refused. */
const LIST_BUDGETS =
  "add the file of: kubectl get --raw /apis/policy/v1/poddisruptionbudgets > pdb.json";

/** kubectl prints the same for a cluster without budgets as for a command that did not ask for them, or was not allowed to. */
export const UNLISTED_BUDGETS: Doubt = lacksBudgets(
  `the input does not show whether there are disruption budgets; ${LIST_BUDGETS}`,
);

/** What `kubectl cluster-info dump` leaves out, in a folder or in one file. */
export const DUMP_LACKS_PODS: Doubt = lacksPods("the dump was made without --all-namespaces");
export const DUMP_LACKS_BUDGETS: Doubt = lacksBudgets(
  `a cluster-info dump has no disruption budgets; ${LIST_BUDGETS}`,
);

interface Layout {
  /** Matches a path that only such a dump has. */
  readonly sign: RegExp;
  /** Each matches files with objects. The first group names their kind. */
  readonly files: readonly RegExp[];
  readonly doubts: (paths: readonly string[], isEmpty: (path: string) => boolean) => Doubt[];
}

const LAYOUTS: readonly Layout[] = [
  {
    // The archive of OpenShift's Insights Operator, which has a must-gather's folders too
    sign: /(?:^|\/)config\/clusteroperator\/[^/]+\.json$/,
    files: [/(?:^|\/)config\/([^/]+)\/(?:[^/]+\/)?[^/]+\.json$/],
    doubts: () => [
      lacksPods("an Insights archive has only some of the pods"),
      lacksBudgets("an Insights archive has only some of the disruption budgets"),
    ],
  },
  {
    // oc adm must-gather, oc adm inspect
    sign: /(?:^|\/)cluster-scoped-resources\//,
    files: [
      /(?:^|\/)cluster-scoped-resources\/[^/]+\/([^/]+)(?:\/[^/]+)?\.yaml$/,
      /(?:^|\/)namespaces\/[^/]+\/(pods)\/([^/]+)\/\2\.yaml$/,
      /(?:^|\/)namespaces\/[^/]+\/[^/]+\/([^/]+)(?:\/[^/]+)?\.yaml$/,
      /(?:^|\/)(namespaces)\/([^/]+)\/\2\.yaml$/,
    ],
    doubts: () => [
      lacksPods("a must-gather has the pods of only some namespaces"),
      lacksBudgets("a must-gather has the disruption budgets of only some namespaces"),
    ],
  },
  {
    // The support bundle of Troubleshoot
    sign: /(?:^|\/)cluster-resources\/nodes\.json$/,
    files: [
      /(?:^|\/)cluster-resources\/custom-resources\/(plans(?=\.upgrade\.cattle)|nodepools(?=\.karpenter)|machineconfigpools|\w+upgrades(?=\.tuppr)|(?:replicas|volumes|settings)(?=\.longhorn))[^/]*(?:\/[^/]+)?(?<!-errors)\.json$/,
      /(?:^|\/)cluster-resources\/([^/]+)(?:\/[^/]+)?\.json$/,
    ],
    doubts: bundleDoubts,
  },
  {
    // talosctl support
    sign: /(?:^|\/)kubernetesResources\/nodes\.yaml$/,
    files: [/(?:^|\/)kubernetesResources\/([^/]+)\.yaml$/],
    doubts: () => [
      lacksPods("a Talos support bundle has only the pods of kube-system"),
      lacksBudgets("a Talos support bundle has no disruption budgets"),
    ],
  },
  {
    // kubectl cluster-info dump --output-directory
    sign: /(?:^|\/)replication-controllers\.(?:json|yaml)$/,
    files: [/(?:^|\/)([^/]+)\.(?:json|yaml)$/],
    doubts: (paths) => [
      // Every cluster has this namespace, and only --all-namespaces dumps it unasked.
      ...(paths.some((path) => /(?:^|\/)kube-public\//.test(path)) ? [] : [DUMP_LACKS_PODS]),
      ...(paths.some((path) => kindNamed(path.split("/").at(-1)) === DUMP_LACKS_BUDGETS.kind)
        ? []
        : [DUMP_LACKS_BUDGETS]),
    ],
  },
];

/** A bundle notes in `KIND-errors.json` what it was not allowed to list. */
function bundleDoubts(paths: readonly string[], isEmpty: (path: string) => boolean): Doubt[] {
  const lacks = (name: string): boolean => {
    const isErrors = (path: string): boolean =>
      new RegExp(`cluster-resources/${name}-(?:errors|info)\\.json$`).test(path) && !isEmpty(path);
    return paths.some(isErrors) || !paths.some((path) => path.includes(`resources/${name}/`));
  };
  const doubts: [name: string, doubt: Doubt][] = [
    ["pods", lacksPods("the support bundle lacks pods")],
    ["pod-disruption-budgets", lacksBudgets("the support bundle lacks disruption budgets")],
  ];
  return doubts.flatMap(([name, doubt]) => (lacks(name) ? [doubt] : []));
}

/**
 * Chooses the files of a folder. Of a known kind of dump these are the files with objects that plans need, and of any other
 * folder all JSON and YAML.
 *
 * @param paths - of all its files, relative to it, with `/`
 * @param isEmpty - whether a file has nothing but an empty list or `null`
 */
export function dumpOf(paths: readonly string[], isEmpty: (path: string) => boolean): Dump {
  const layout = LAYOUTS.find(({ sign }) => paths.some((path) => sign.test(path)));
  const files = paths.flatMap((path) => {
    if (layout === undefined) return /\.(?:json|ya?ml)$/i.test(path) ? [{ path, kind: "" }] : [];
    const kind = layout.files.map((form) => kindNamed(form.exec(path)?.[1])).find(Boolean);
    return kind === undefined ? [] : [{ path, kind }];
  });
  return { files, doubts: layout?.doubts(paths, isEmpty) ?? [] };
}

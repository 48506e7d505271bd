import {
  type Labels,
  NODE_NAME,
  type NodeTerms,
  ownerKind,
  type Requirement,
  type Selector,
  selectorOf,
  type Taint,
} from "../../../../core/models/kubernetes/index.js";
import type { Field } from "../../field.js";

export const SAVE_AGAIN = "Save the objects again.";

/** Reads one of some words. A missing value is `absent`, if that is given. */
export function readWord<Word extends string>(
  field: Field,
  words: readonly [Word, ...Word[]],
  absent?: Word,
): Word {
  const text = field.text();
  const word = text === "" ? absent : words.find((each) => each === text);
  if (word === undefined) {
    field.refuse(`${words.slice(0, -1).join(", ")} or ${words.at(-1)}`, SAVE_AGAIN);
  }
  return word ?? words[0];
}

/** Null if it is missing. */
export function readInteger(field: Field): number | null {
  if (Number.isSafeInteger(field.value)) return field.value as number;
  if (!field.isMissing) field.refuse("a whole number", SAVE_AGAIN);
  return null;
}

export const readTexts = (list: Field): string[] => list.items().map((each) => each.text());

export const readLabels = (labels: Field): Labels =>
  Object.fromEntries(labels.entries().map(([key, value]) => [key, value.text()]));

export const readEffect = (effect: Field): Taint["effect"] =>
  readWord(effect, ["NoSchedule", "PreferNoSchedule", "NoExecute"]);

function readRequirement(field: Field): Requirement {
  const operators = ["In", "NotIn", "Exists", "DoesNotExist", "Gt", "Lt"] as const;
  return {
    key: field.get("key").text(),
    operator: readWord(field.get("operator"), operators),
    values: readTexts(field.get("values")),
  };
}

/** Null selects nothing, and a selector without requirements everything. */
export function readSelector(selector: Field): Selector | null {
  if (selector.isMissing) return null;
  const expressions = selector.get("matchExpressions").items().map(readRequirement);
  return [...selectorOf(readLabels(selector.get("matchLabels"))), ...expressions];
}

export const readNodeTerm = (term: Field): Selector => [
  ...term.get("matchExpressions").items().map(readRequirement),
  ...term
    .get("matchFields")
    .items()
    .map((field) => ({ ...readRequirement(field), key: NODE_NAME })),
];

/** Reads the node selector of an affinity or a volume, if it is there. An empty term matches no node. */
export function readNodeTerms(required: Field): NodeTerms[] {
  if (required.isMissing) return [];
  const terms = required.get("nodeSelectorTerms").items().map(readNodeTerm);
  return [terms.filter((term) => term.length > 0)];
}

/** The condition of this type in an object's status. */
export function conditionOf(object: Field, type: string): Field | undefined {
  const conditions = object.get("status", "conditions").items();
  return conditions.find((each) => each.get("type").text() === type);
}

/** Manifests may leave the namespace out. */
export const namespaceIn = (object: Field): string =>
  object.get("metadata", "namespace").text() || "default";

export const nameOf = (object: Field): string => object.get("metadata", "name").text();

export interface Controller {
  readonly kind: string;
  /** `namespace/name` */
  readonly name: string;
  /** Its API group. Absent for the kinds of Kubernetes itself, and if the reference names none. */
  readonly group?: string;
}

/** The kind and name of an object's controller; null without one. Files written by hand don't always say `controller: true`. */
export function controllerOf(object: Field): Controller | null {
  const owners = object.get("metadata", "ownerReferences").items();
  const isWritten = (owner: Field): boolean =>
    owner.get("controller").isMissing && owner.get("uid").isMissing;
  const owner = owners.find((each) => each.get("controller").flag()) ?? owners.find(isWritten);
  if (owner === undefined) return null;
  const name = `${namespaceIn(object)}/${owner.get("name").text()}`;
  const version = owner.get("apiVersion").text();
  const [, group] = /^(.*\..*)\//.exec(version) ?? [];
  return { kind: ownerKind(owner.get("kind").text(), version), name, ...(group && { group }) };
}

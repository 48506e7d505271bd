import type { Field } from "../../field.js";
import { namespaceOf } from "../names.js";
import { AUTOSCALER_STATUS } from "../snapshot/index.js";
import type { Reference } from "./needs.js";

const KINDS: ReadonlyMap<string, Reference["kind"]> = new Map([
  ["configmap", "ConfigMap"],
  ["secret", "Secret"],
  ["serviceaccount", "ServiceAccount"],
]);

/** People list these by name, so they say nothing about the other ConfigMaps. */
const LISTED_BY_NAME = [AUTOSCALER_STATUS, "default-controller-env"];

/** The ConfigMaps, Secrets and ServiceAccounts of the input. It keeps their names and keys, and never a value. */
export class ReferencedObjects {
  /** By `Kind namespace/name`. A manifest without a namespace counts in each. */
  readonly #keys = new Map<string, readonly string[]>();
  /** Each `Kind namespace` of which a list has an object, and so all. */
  readonly #listed = new Set<string>();
  /** The files with such a list, by kind. */
  readonly #files = new Map<Reference["kind"], Set<object>>();

  /** Returns false for any other kind. @param isAlone - whether it is in neither a list nor a dump */
  add(lowerKind: string, object: Field, file: object, isAlone: boolean): boolean {
    const kind = KINDS.get(lowerKind);
    if (kind === undefined) return false;
    const [namespace, name] = [namespaceOf(object), object.get("metadata", "name").text()];
    const entries = ["data", "binaryData", "stringData"].flatMap((key) =>
      object.get(key).entries(),
    );
    const keys = entries.map(([key]) => key);
    this.#keys.set(`${kind} ${namespace}/${name}`, keys);
    if (isAlone || LISTED_BY_NAME.includes(name)) return true;
    this.#listed.add(`${kind} ${namespace}`);
    this.#files.getOrInsert(kind, new Set()).add(file);
    return true;
  }

  /** Whether the input has all objects of a kind in a namespace. A list that also has the pod is of the pod's namespace too. */
  hasAll(kind: Reference["kind"], namespace: string, fileOfPod: object): boolean {
    return (
      this.#listed.has(`${kind} ${namespace}`) || this.#files.get(kind)?.has(fileOfPod) === true
    );
  }

  /** What is known to be missing, as a clause; otherwise null. */
  lackOf({ key, kind, name }: Reference, namespace: string, fileOfPod: object): string | null {
    const title = `${kind} ${namespace}/${name}`;
    const keys = this.#keys.get(`${kind} /${name}`) ?? this.#keys.get(title);
    if (keys === undefined)
      return this.hasAll(kind, namespace, fileOfPod) ? `its ${title} doesn't exist` : null;
    // Support bundles keep the name of a Secret, and drop its data.
    const isRedacted = kind === "Secret" && keys.length === 0;
    if (key === undefined || isRedacted || keys.includes(key)) return null;
    return `its ${title} has no key ${key}`;
  }
}

/** ConfigMaps, Secrets and the downward API, as the variables and the files of a container. */

import { readQuantity } from "../../core/models/kubernetes/index.js";
import {
  KUBERNETES_SECRET,
  type PodContainer,
  type PodValue,
  type PodVolume,
  referenceTo,
  valuesOfSecret,
} from "../scenario/index.js";
import type { Item } from "./item.js";
import { KEYS } from "./keys.js";

/** The object of a kind and a name, in the namespace of the pod. */
export type Finder = (kind: string, name: string) => Item | undefined;

/** What a variable or a file gets for a value of a Secret. */
export type TextOfSecret = (value: { readonly name: string; readonly text: string }) => string;

type Kind = "ConfigMap" | "Secret";
type Files = Extract<PodVolume, { kind: "files" }>["files"];

/** Each namespace has it without a manifest. */
const ROOT_CERTIFICATE = "kube-root-ca.crt";
const FIELD =
  /^(?:metadata\.(?:name|namespace|uid|(?:labels|annotations)(?:\['.*'\])?)|spec\.nodeName|status\.(?:pod|host)IPs?)$/;
/** What the programs in a container see of their machine, and so what a missing limit stands for. */
const OF_NODE: Readonly<Record<string, string>> = {
  cpu: "1",
  memory: "4Gi",
  "ephemeral-storage": "100Gi",
};

const plain = (text: string): PodValue => ({ kind: "text", text });

export class Settings {
  /** @param pod - the spec of the pod */
  constructor(
    private readonly find: Finder,
    private readonly pod: Item,
    private readonly textOfSecret: TextOfSecret = ({ name }) =>
      referenceTo(KUBERNETES_SECRET, name),
  ) {}

  /** Empty if the object is missing. @param reference - has its name, and whether it is optional */
  #dataOf(kind: Kind, reference: Item): Map<string, PodValue> {
    const name = reference.get("name").or(reference.get("secretName")).text();
    const object = this.find(kind, name);
    // That of a dump would not fit the simulated API.
    if (name === ROOT_CERTIFICATE) return new Map([["ca.crt", CERTIFICATE]]);
    if (object === undefined) {
      const create = `kubectl create ${kind === "Secret" ? "secret generic" : "configmap"} ${name} --from-literal KEY=VALUE --dry-run=client -o yaml`;
      if (name !== "" && !reference.get("optional").flag())
        reference.refuse(
          `no ${kind} ${name}`,
          "one among the manifests, or the pod cannot start",
          `Add a file with another --manifests. This prints one: ${create}`,
        );
      return new Map();
    }
    if (kind === "Secret") {
      const values = valuesOfSecret(object.value);
      return new Map(
        values.map((each) => [
          each.key,
          { kind: each.isBinary ? "base64" : "text", text: this.textOfSecret(each) },
        ]),
      );
    }
    const valuesIn = (key: string, form: "text" | "base64"): [string, PodValue][] =>
      Object.entries(object.get(key).textMap()).map(([each, text]) => [each, { kind: form, text }]);
    return new Map([...valuesIn("data", "text"), ...valuesIn("binaryData", "base64")]);
  }

  /** Undefined if it is missing, which is a mistake unless the reference is optional. */
  #valueOf(kind: Kind, reference: Item, key: Item): PodValue | undefined {
    const data = this.#dataOf(kind, reference);
    const value = data.get(key.text());
    const exists =
      this.find(kind, reference.get("name").or(reference.get("secretName")).text("")) !== undefined;
    if (value === undefined && exists && !reference.get("optional").flag())
      key.refuse(
        `the key ${key.text()}`,
        `one of the ${kind}: ${[...data.keys()].join(", ") || "it has none"}`,
        "Correct it, or the pod cannot start.",
      );
    return value;
  }

  /** @param source - has a `fieldRef` or a `resourceFieldRef` */
  #downward(source: Item, container: Item): PodValue {
    const field = source.get("fieldRef", "fieldPath");
    if (source.get("resourceFieldRef").isMissing) {
      const path = field.text();
      if (path === "spec.serviceAccountName")
        return plain(this.pod.get("serviceAccountName").text("default"));
      if (path !== "" && !FIELD.test(path))
        field.refuse(`the field ${path}`, "one of the downward API", "Correct it.");
      return { kind: "field", path };
    }
    const reference = source.get("resourceFieldRef");
    const [list = "", resource = ""] = reference.get("resource").text().split(".");
    const named = this.pod
      .get("containers")
      .list()
      .find((each) => each.get("name").value === reference.get("containerName").value);
    const resources = (named ?? container).get("resources");
    const given = resources.get(list, resource).or(resources.get("limits", resource)).value;
    const scale = resource === "cpu" ? "milli" : "whole";
    const amount =
      readQuantity(String(given ?? (list === "limits" ? OF_NODE[resource] : 0)), scale) ?? 0;
    return plain(
      String(
        Math.ceil(amount / (readQuantity(String(reference.get("divisor").value ?? 1), scale) || 1)),
      ),
    );
  }

  variablesOf(container: Item): PodContainer["env"] {
    const imported = container
      .get("envFrom")
      .list()
      .flatMap((source) => {
        const [map, secret] = [
          source.checked(KEYS.envFrom).get("configMapRef"),
          source.get("secretRef"),
        ];
        const data = this.#dataOf(map.isMissing ? "Secret" : "ConfigMap", map.or(secret));
        return [...data].map(([key, value]) => ({
          name: source.get("prefix").text("") + key,
          value,
          isImported: true as const,
        }));
      });
    const own = container
      .get("env")
      .list()
      .flatMap((variable) => {
        const value = this.#variable(variable.checked(KEYS.variable), container);
        return value === undefined ? [] : { name: variable.get("name").text(), value };
      });
    return [...imported, ...own];
  }

  #variable(variable: Item, container: Item): PodValue | undefined {
    const source = variable.get("valueFrom").checked(KEYS.valueFrom);
    if (source.isMissing) return { kind: "template", text: variable.get("value").text("") };
    const [map, secret] = [source.get("configMapKeyRef"), source.get("secretKeyRef")];
    if (map.or(secret).isMissing) return this.#downward(source, container);
    return this.#valueOf(
      map.isMissing ? "Secret" : "ConfigMap",
      map.or(secret),
      map.or(secret).get("key"),
    );
  }

  /** @param source - a volume, or one source of a projected volume @param usualMode - that of the projected volume */
  filesOf(source: Item, usualMode = 0o644): Files {
    const projected = source.get("projected");
    if (!projected.isMissing) {
      const mode = projected.get("defaultMode").integer(usualMode, 0o777);
      return projected
        .get("sources")
        .list()
        .flatMap((each) => this.filesOf(each.checked(KEYS.projection), mode));
    }
    const token = source.get("serviceAccountToken");
    if (!token.isMissing)
      return [{ path: pathOf(token.get("path")), mode: usualMode, value: TOKEN }];
    const [map, downward] = [source.get("configMap"), source.get("downwardAPI")];
    const reference = map.or(downward).or(source.get("secret"));
    const kind = map.isMissing ? "Secret" : "ConfigMap";
    const mode = reference.get("defaultMode").integer(usualMode, 0o777);
    const items = reference.get("items").list();
    if (items.length === 0 && downward.isMissing)
      return [...this.#dataOf(kind, reference)].map(([key, value]) => ({
        path: pathOf(reference, key),
        mode,
        value,
      }));
    return items.flatMap((item) => {
      const value = downward.isMissing
        ? this.#valueOf(kind, reference, item.get("key"))
        : this.#downward(item, this.pod);
      return value === undefined
        ? []
        : { path: pathOf(item.get("path")), mode: item.get("mode").integer(mode, 0o777), value };
    });
  }
}

/** The kubelets know these two beside the fields of the downward API. */
const TOKEN: PodValue = { kind: "field", path: "token" };
const CERTIFICATE: PodValue = { kind: "field", path: "ca.crt" };

/** Without these, a client of the API would crash before it connects, and its pod would get the blame. */
export const ACCOUNT_FILES: Files = [
  { path: "token", mode: 0o644, value: TOKEN },
  { path: "ca.crt", mode: 0o644, value: CERTIFICATE },
  { path: "namespace", mode: 0o644, value: { kind: "field", path: "metadata.namespace" } },
];

/** A path within a volume. */
export function pathOf(item: Item, path = item.text()): string {
  if (!path.startsWith("/") && !path.split("/").includes("..")) return path;
  item.refuse(
    `the path ${path}`,
    "a relative one without ..",
    "Correct it, because the API would refuse it.",
  );
  return "";
}

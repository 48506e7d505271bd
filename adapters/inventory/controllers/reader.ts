import { Field, isObject } from "../field.js";
import { Problems, START } from "../problems.js";
import { readFluo } from "./fluo.js";
import type { FoundController, NodeNotes, Program } from "./found.js";
import { readKured } from "./kured.js";
import { readMachinePools, readPlans } from "./pools.js";

/** Programs by the last part of their command, or else of their image. */
const PROGRAMS = /(?:^|\/)(kured|update-operator|update-agent)(?:$|[:@])/;

const MARKS =
  /^(flatcar-linux-update\.v1\.flatcar-linux\.net|machineconfiguration\.openshift\.io)\//;

/** Keeps the few objects that configure controllers. Pods have the flags of their owners, so a list of pods is enough. */
export class ControllerReader {
  readonly #programs = new Map<string, Program>();
  readonly #withKured = new Set<string>();
  readonly #nodes = new Map<string, NodeNotes>();
  readonly #machinePools = new Map<string, Field>();
  readonly #plans = new Map<string, Field>();
  #environment: Field | undefined;

  /** Returns whether the object is of a kind that only this reader knows. @param kind - in lower case */
  add(kind: string, object: Field): boolean {
    if (kind === "node") this.#nodes.set(keyOf(object), notesOf(object));
    else if (kind === "pod") this.#addPod(object, object.get("spec"), true);
    else if (kind === "daemonset" || kind === "deployment") {
      this.#addPod(object, object.get("spec", "template", "spec"), false);
    } else if (kind === "machineconfigpool")
      return this.#machinePools.set(keyOf(object), object).size > 0;
    else if (kind === "plan" && object.get("apiVersion").text().startsWith("upgrade.cattle.io/")) {
      return this.#plans.set(keyOf(object), object).size > 0;
    } else if (kind === "configmap") {
      const isOwn = object.get("metadata", "name").text() === "default-controller-env";
      if (isOwn) this.#environment = object.get("data");
      return isOwn;
    }
    return false;
  }

  finish(): FoundController[] {
    const nodes = [...this.#nodes.values()];
    const [pools, plans] = [[...this.#machinePools.values()], [...this.#plans.values()]];
    const [kured, operator] = ["kured", "update-operator"].map((name) => this.#programs.get(name));
    const names = this.#withKured.size === 0 ? [] : nodes.map(({ name }) => name);
    const without = names.filter((name) => !this.#withKured.has(name));
    return [
      ...(kured ? [readKured(kured, without)] : []),
      ...(operator ? [readFluo(operator, this.#programs.get("update-agent"), nodes)] : []),
      ...(pools.length > 0 ? [readMachinePools(pools, nodes)] : []),
      ...(plans.length > 0 ? [readPlans(plans, this.#environment, nodes)] : []),
    ];
  }

  #addPod(object: Field, spec: Field, isPod: boolean): void {
    for (const container of spec.get("containers").items()) {
      if (!isObject(container.value)) continue;
      const name = programOf(container.value.command, container.value.image);
      if (name === undefined) continue;
      if (isPod && name === "kured") this.#withKured.add(spec.get("nodeName").text());
      // kured's lock is on its DaemonSet, where it stays when a manifest changes the flags.
      const known = this.#programs.get(name);
      const keepsLock =
        known?.object.get("spec", "template").isMissing === false && object.get("status").isMissing;
      if (isPod && known !== undefined) continue;
      this.#programs.set(name, { object: keepsLock ? known.object : object, container });
    }
  }
}

/** The controllers that these objects configure. A key of the wrong type counts as missing. */
export function controllersAmong(objects: readonly unknown[]): FoundController[] {
  const reader = new ControllerReader();
  const origin = { problems: new Problems(""), find: () => START() };
  for (const object of objects)
    reader.add(String(Object(object).kind).toLowerCase(), new Field(origin, object));
  return reader.finish();
}

/** Whether a container runs a controller of reboots. */
export function isController({ command, image }: Readonly<Record<string, unknown>>): boolean {
  return programOf(command, image) !== undefined;
}

function programOf(command: unknown, image: unknown): string | undefined {
  const names: unknown[] = [Array.isArray(command) ? command[0] : "", image];
  return names.flatMap((each) => PROGRAMS.exec(String(each))?.[1] ?? [])[0];
}

const keyOf = (object: Field): string =>
  `${object.get("metadata", "namespace").text()}/${object.get("metadata", "name").text()}`;

function notesOf(node: Field): NodeNotes {
  const metadata = node.get("metadata");
  const annotations = metadata.get("annotations").entries();
  return {
    name: metadata.get("name").text(),
    uid: metadata.get("uid").text(),
    created: metadata.get("creationTimestamp").text(),
    marks: new Map(
      annotations.flatMap(([key, value]) =>
        MARKS.test(key) ? [[key, value.text()] as const] : [],
      ),
    ),
  };
}

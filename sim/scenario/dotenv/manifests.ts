/** The values of Kubernetes' Secrets. Like those of `.env`, they stay out of scenarios and logs, and are read from their file again. */
import { isUtf8 } from "node:buffer";
import { readObjects } from "../objects.js";
import type { Variables } from "./read.js";

/** The prefix of the references to them. */
export const KUBERNETES_SECRET = "KUBERNETES";

/** One value of a Secret. */
export interface SecretValue {
  readonly key: string;
  /** Its name among the values of a file: `namespace.secret.key`. */
  readonly name: string;
  readonly text: string;
  /** Whether the value is no text, and so stays in base64. */
  readonly isBinary: boolean;
}

/** Empty for an object of another kind. `stringData` replaces `data`. */
export function valuesOfSecret(object: unknown): SecretValue[] {
  const { kind, metadata, data, stringData } = Object(object);
  if (kind !== "Secret") return [];
  const entry = (key: string, text: string, isBinary: boolean): SecretValue => {
    const name = `${metadata?.namespace || "default"}.${metadata?.name}.${key}`;
    return { key, name: name.replace(/[^\w.-]/g, "_"), text, isBinary };
  };
  const decoded = Object.entries(Object(data)).map(([key, value]) => {
    const bytes = Buffer.from(String(value ?? ""), "base64");
    return isUtf8(bytes) ? entry(key, bytes.toString(), false) : entry(key, String(value), true);
  });
  const plain = Object.entries(Object(stringData)).map(([key, value]) =>
    entry(key, String(value ?? ""), false),
  );
  return [...decoded.filter(({ key }) => plain.every((each) => each.key !== key)), ...plain];
}

export const secretsAmong = (objects: readonly { readonly value: unknown }[]): Variables =>
  Object.fromEntries(
    objects.flatMap(({ value }) => valuesOfSecret(value)).map(({ name, text }) => [name, text]),
  );

/** Empty if the file cannot be read, which the comparison of hashes then reports. */
export function secretsInFile(path: string): Variables {
  const objects = readObjects(path);
  return objects.ok ? secretsAmong(objects.value) : {};
}

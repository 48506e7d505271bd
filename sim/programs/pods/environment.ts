/** The variables of a container: `makeEnvironmentVariables` in kubelet_pods.go. */
import {
  API_ADDRESS,
  type PodContainer,
  type PodService,
  type PodValue,
} from "../../scenario/index.js";
import type { ProgramRun } from "../runtime/index.js";
import { AUTHORITY, tokenOf } from "./keys.js";
import type { Sandbox } from "./sandbox.js";

type Variables = Record<string, string>;

const API: Pick<PodService, "name" | "address" | "ports"> = {
  name: "kubernetes",
  address: API_ADDRESS,
  ports: [{ name: "https", protocol: "TCP", port: 443, target: 443 }],
};

/** An unknown name stays as it is written, and `$$` stands for `$`. */
export const expand = (text: string, variables: Variables): string =>
  text.replace(/\$\$|\$\(([^)]*)\)/g, (whole, name: string | undefined) =>
    name === undefined ? "$" : Object.hasOwn(variables, name) ? `${variables[name]}` : whole,
  );

const variableName = (name: string): string => name.toUpperCase().replaceAll("-", "_");

/** Those of Docker's links, as `FromServices` in envvars.go makes them. */
function linksOf({ name, address, ports }: typeof API): [string, string][] {
  const [first] = ports;
  if (address === undefined || first === undefined) return [];
  const prefix = variableName(name);
  const urlOf = ({ protocol, port }: typeof first): string =>
    `${protocol.toLowerCase()}://${address}:${port}`;
  return [
    [`${prefix}_SERVICE_HOST`, address],
    [`${prefix}_SERVICE_PORT`, `${first.port}`],
    [`${prefix}_PORT`, urlOf(first)],
    ...ports.flatMap((each): [string, string][] => {
      const stem = `${prefix}_PORT_${each.port}_${each.protocol}`;
      const named: [string, string][] = each.name
        ? [[`${prefix}_SERVICE_PORT_${variableName(each.name)}`, `${each.port}`]]
        : [];
      return [
        ...named,
        [stem, urlOf(each)],
        [`${stem}_PROTO`, each.protocol.toLowerCase()],
        [`${stem}_PORT`, `${each.port}`],
        [`${stem}_ADDR`, address],
      ];
    }),
  ];
}

const listed = (map: Variables): string =>
  Object.keys(map)
    .sort()
    .map((key) => `${key}=${JSON.stringify(map[key])}`)
    .join("\n");

/** The reader of manifests lets only these paths pass. */
function fieldOf({ simulation }: ProgramRun, sandbox: Sandbox, path: string): string {
  const { labels, workload, address, issued } = sandbox;
  const [, map, key = ""] = /^metadata\.(labels|annotations)\['(.*)'\]$/.exec(path) ?? [];
  if (map !== undefined) return (map === "labels" ? labels : workload.annotations)[key] ?? "";
  const host = simulation.scenario.hosts[sandbox.node];
  const fields: Readonly<Record<string, string | undefined>> = {
    token: issued?.token ?? tokenOf(workload),
    "ca.crt": AUTHORITY,
    "metadata.name": sandbox.name,
    "metadata.namespace": sandbox.namespace,
    "metadata.uid":
      issued?.uid ?? `00000000-0000-4000-8000-${sandbox.id.toString(16).padStart(12, "0")}`,
    "metadata.labels": listed(labels),
    "metadata.annotations": listed(workload.annotations),
    "spec.nodeName": host?.name,
    "status.podIP": address,
    "status.podIPs": address,
    "status.hostIP": host?.address,
    "status.hostIPs": host?.address,
  };
  return fields[path] ?? "";
}

/** Its references to Secrets stay. */
export function textOfValue(
  run: ProgramRun,
  sandbox: Sandbox,
  value: PodValue,
  variables: Variables = {},
): string {
  if (value.kind === "field") return fieldOf(run, sandbox, value.path);
  return value.kind === "template" ? expand(value.text, variables) : value.text;
}

/** What `$(NAME)` stands for in a probe: `ExpandContainerCommandOnlyStatic` reads only `env`, where a `valueFrom` has no value. */
export const staticVariablesOf = ({ env }: PodContainer): Variables =>
  Object.fromEntries(
    env
      .filter(({ isImported }) => !isImported)
      .map(({ name, value }) => [name, value.kind === "template" ? value.text : ""]),
  );

/** @param services - those that exist by now */
export function variablesOf(
  run: ProgramRun,
  sandbox: Sandbox,
  { env }: PodContainer,
  services: readonly PodService[],
): Variables {
  const linked = services.filter(
    ({ namespace }) => sandbox.workload.hasServiceLinks && namespace === sandbox.namespace,
  );
  const variables: Variables = Object.fromEntries([API, ...linked].flatMap(linksOf));
  for (const { name, value } of env) variables[name] = textOfValue(run, sandbox, value, variables);
  return variables;
}

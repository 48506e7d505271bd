/** One container of a pod's template. */
import { posix } from "node:path";
import type { PodAction, PodContainer, PodProbe } from "../scenario/index.js";
import type { Images } from "./images.js";
import type { Item } from "./item.js";
import { KEYS } from "./keys.js";
import { pathOf, type Settings } from "./settings.js";

const PORT_MAX = 65_535;

/** What the containers of one pod share. */
export interface PodParts {
  readonly workload: string;
  readonly security: Item;
  readonly volumes: readonly string[];
  readonly settings: Settings;
  readonly images: Pick<Images, "of">;
}

type Ports = PodContainer["ports"];

/** A port is a number, or the name that a container has given it. */
export const portOrName = (port: Item, usual?: number): number | string =>
  typeof port.value === "string" && !/^\d*$/.test(port.value)
    ? port.value
    : Number(port.value) > 0 && Number(port.value) <= PORT_MAX
      ? Number(port.value)
      : port.integer(usual, PORT_MAX) || (usual ?? 0);

function portOf(item: Item, ports: Ports): number {
  const port = portOrName(item);
  if (typeof port === "number") return port;
  if (!Object.hasOwn(ports, port))
    item.refuse(
      `the port ${port}`,
      "a number, or the name of a port of this container",
      "Correct it, or the kubelet cannot ask it.",
    );
  return Number(ports[port]) || 0;
}

function actionOf(item: Item, ports: Ports): PodAction {
  const given = item
    .entries()
    .filter(
      ([key, each]) => /^(?:exec|httpGet|tcpSocket|grpc|sleep)$/.test(key) && !each.isMissing,
    );
  const [kind, action = item] = given[0] ?? [];
  if (given.length !== 1)
    item.refuse(`${given.length} actions`, "one, such as exec or httpGet", "Correct it.");
  if (kind === "exec" || kind === undefined)
    return { kind: "exec", command: action.get("command").texts() };
  if (kind === "sleep") return { kind, seconds: action.get("seconds").integer() };
  const host = action.get("host").text("");
  const place = { ...(host && { host }), port: portOf(action.get("port"), ports) };
  if (kind === "tcpSocket") return { kind: "tcp", ...place };
  const isTls =
    kind === "httpGet" &&
    action.checked(KEYS.httpGet).get("scheme").oneOf(["HTTP", "HTTPS"]) === "HTTPS";
  if (kind === "grpc") {
    action.untested("the reply to a probe or hook over gRPC, which only connects");
    return { kind: "tcp", ...place };
  }
  const headers = action
    .get("httpHeaders")
    .list()
    .map((each) => [
      each
        .get("name")
        .text()
        .replace(/(?<=^|-)./g, (first) => first.toUpperCase()),
      each.get("value").text(""),
    ]);
  const path = action
    .get("path")
    .text("/")
    .replace(/^(?!\/)/, "/")
    .replace(/[^!-~]/gu, encodeURIComponent);
  return {
    kind: "http",
    ...place,
    path,
    headers: Object.fromEntries(headers),
    ...(isTls && { isTls }),
  };
}

/** The API replaces a 0 by the default. */
function probeOf(item: Item, ports: Ports): PodProbe {
  const number = (key: string, usual: number): number => item.get(key).integer(0) || usual;
  const grace = number("terminationGracePeriodSeconds", 0);
  return {
    place: item.place,
    action: actionOf(item.checked(KEYS.probe), ports),
    initialDelaySeconds: number("initialDelaySeconds", 0),
    periodSeconds: number("periodSeconds", 10),
    timeoutSeconds: number("timeoutSeconds", 1),
    successThreshold: number("successThreshold", 1),
    failureThreshold: number("failureThreshold", 3),
    ...(grace > 0 && { terminationGracePeriodSeconds: grace }),
  };
}

function mountOf(item: Item, volumes: readonly string[]): PodContainer["mounts"][number] {
  const volume = item.checked(KEYS.mount).get("name").text();
  if (volume !== "" && !volumes.includes(volume))
    item
      .get("name")
      .refuse(
        `the volume ${volume}`,
        `one of the pod's: ${volumes.join(", ") || "it has none"}`,
        "Add it under volumes.",
      );
  const [fixed, variable] = [item.get("subPath"), item.get("subPathExpr")];
  const text = pathOf(fixed.or(variable), fixed.text("") || variable.text(""));
  return {
    volume,
    target: posix.resolve("/", item.get("mountPath").text()),
    ...(text && { subPath: { kind: fixed.value ? "text" : "template", text } }),
    ...(item.get("readOnly").flag() && { isReadOnly: true }),
  };
}

/** As `USER:GROUP` of an image; undefined for the image's own. */
function userOf(own: Item, ofPod: Item, ofImage: string): string | undefined {
  const setting = (key: string): Item => own.get(key).or(ofPod.get(key));
  const [user, group, nonRoot] = [
    setting("runAsUser"),
    setting("runAsGroup"),
    setting("runAsNonRoot"),
  ];
  const name = user.isMissing ? ofImage.replace(/:.*/s, "") || "0" : String(user.integer());
  if (nonRoot.flag() && !/^0*[1-9]\d*$/.test(name))
    nonRoot.refuse(
      `runAsNonRoot, and the user ${name === "0" ? "root" : name}`,
      "the number of another user",
      "Set runAsUser, or the kubelet does not start the container.",
    );
  if (!group.isMissing) return `${name}:${group.integer()}`;
  return user.isMissing ? undefined : name;
}

export function containerOf(item: Item, isInit: boolean, pod: PodParts): PodContainer {
  const name = item.checked(KEYS.container).get("name").name();
  item.get("resources").checked(KEYS.resources);
  const security = item.get("securityContext").checked(KEYS.containerSecurity);
  const lifecycle = item.get("lifecycle").checked(KEYS.lifecycle);
  const image = pod.images.of(item.get("image"), [pod.workload, name]);
  const ports = Object.fromEntries(
    item
      .get("ports")
      .list()
      .flatMap((port) => {
        const [title, number] = [
          port.checked(KEYS.port).get("name").text(""),
          port.get("containerPort").integer(undefined, PORT_MAX),
        ];
        return title === "" ? [] : [[title, number]];
      }),
  );
  const isSidecar = isInit && item.get("restartPolicy").value === "Always";
  const role = isSidecar ? "sidecar" : isInit ? "init" : "main";
  if (!isSidecar && !item.get("restartPolicy").isMissing)
    item.get("restartPolicy").untested("the restartPolicy of a container");
  const present = (parent: Item, keys: readonly string[]): [string, Item][] =>
    parent
      .entries()
      .filter(([key, each]) => keys.includes(key) && role !== "init" && each.entries().length > 0);
  const probes = present(item, ["startupProbe", "livenessProbe", "readinessProbe"]).map(
    ([key, each]) => [key, probeOf(each, ports)],
  );
  const hooks = present(lifecycle, ["postStart", "preStop"]).map(([key, each]) => [
    key,
    { place: each.place, action: actionOf(each.checked(KEYS.hook), ports) },
  ]);
  const [command, workingDir] = [item.get("command").texts(), item.get("workingDir").text("")];
  // A missing image has been reported, and its user is unknown.
  const user = userOf(security, pod.security, image.user ?? "1");
  const stopSignal = lifecycle.get("stopSignal").text("");
  return {
    name,
    place: item.place,
    role,
    program: image.program,
    ...(command.length > 0 && { command }),
    args: item.get("args").texts(),
    ...(workingDir && { workingDir: posix.resolve("/", workingDir) }),
    ...(user && { user }),
    ...(stopSignal && { stopSignal }),
    ...(security.get("readOnlyRootFilesystem").flag() && { hasReadOnlyRoot: true }),
    env: pod.settings.variablesOf(item),
    mounts: item
      .get("volumeMounts")
      .list()
      .map((mount) => mountOf(mount, pod.volumes)),
    ports,
    ...Object.fromEntries([...probes, ...hooks]),
  };
}

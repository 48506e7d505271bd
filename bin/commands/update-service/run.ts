import { once } from "node:events";
import { mkdirSync } from "node:fs";
import { hostname } from "node:os";
import { isDeepStrictEqual } from "node:util";
import { Router } from "express";
import { NEVER, Observable, type Subscription, switchMap } from "rxjs";
import { addToken, type WebServer } from "../../../adapters/protocols/web/index.js";
import { reportError, surviveErrors } from "../../../adapters/terminal/index.js";
import {
  adminApi,
  followUpstream,
  forgetNodes,
  hostRoutes,
  importRoutes,
  keepBands,
  keepDraining,
  keepWatchingReboots,
  monitoring,
  notifyWebhook,
  ownChange,
  PayloadFolder,
  refusingUnusable,
  type Service,
  type ServicePort,
  StoredService,
  sourceOf,
  troublesOf,
  watchPayloads,
} from "../../../adapters/update-service/index.js";
import { FLATCAR_APP_ID, firstChanges } from "../../../core/operate/update-server/index.js";
import { drainText, loggedRefusal } from "../../../core/rules/waits/index.js";
import { printable } from "../../../core/view/index.js";
import { ServiceForecaster } from "../../../sim/plan/index.js";
import { zoneTable } from "../../../sim/scenario/index.js";
import { listenAt, renewCertificate } from "../../flags/listen.js";
import { EXIT } from "../../terminal/exit.js";
import { Interruption } from "../../terminal/interruption.js";
import { ZONE_SPAN } from "./cluster.js";
import type { ServiceOptions } from "./options.js";
import { withData } from "./storage.js";

const UPKEEP_MS = 1_000;

const say = (text: string): void => console.error(printable(text));

/** Runs the service until it gets a signal. @throws FlagError */
export async function runService(options: ServiceOptions): Promise<number> {
  const { signal } = new Interruption();
  const stopped = once(signal, "abort");
  let server: WebServer | undefined;
  // A reload by systemd sends this signal, which would end the process.
  process.on("SIGHUP", () => server && renewCertificate(server, options.place));
  const port = await openStore(options);
  const payloads = payloadsOf(options);
  const service: Service = {
    port,
    payloads,
    forecaster: new ServiceForecaster(),
    tasks: {},
    policyProblems: options.cluster?.policyProblems,
  };
  try {
    await withData("--payloads", () => payloads && mkdirSync(payloads.path, { recursive: true }));
    await prepare(port, options);
    server = await listen(service, options);
    const url = options.publicUrl?.href.replace(/\/$/, "") ?? server.url;
    await greet(port, options, server, url);
    surviveErrors();
    const tasks = new Observable(() => startTasks(service, options, url));
    const running = port.serves.pipe(switchMap((serves) => (serves ? tasks : NEVER))).subscribe();
    await stopped;
    running.unsubscribe();
    return EXIT.done;
  } finally {
    service.forecaster.close();
    await server?.close();
    await port.close();
  }
}

/** Works on the data of a service that doesn't run, and leaves its settings and its old logs as they are. @throws FlagError */
export async function withService<T>(
  options: ServiceOptions,
  work: (port: ServicePort, payloads: PayloadFolder | undefined) => Promise<T>,
): Promise<T> {
  const port = await openStore({ ...options, store: { ...options.store, keepBytes: Infinity } });
  try {
    await prepare(port, { ...options, settings: port.state.settings });
    return await work(port, payloadsOf(options));
  } finally {
    await port.close();
  }
}

const payloadsOf = ({ payloads }: ServiceOptions): PayloadFolder | undefined =>
  payloads === undefined ? undefined : new PayloadFolder(payloads);

function openStore({ storage, store }: ServiceOptions): Promise<StoredService> {
  const onLost = (error: unknown): never => {
    say(error instanceof Error ? error.message : String(error));
    process.exit(EXIT.badInput);
  };
  const zones = (name: string, start: number) => zoneTable(name, start, ZONE_SPAN);
  return withData("--data", () =>
    StoredService.open(storage, { ...store, zones, warn: say, onLost }),
  );
}

/** Gives a new service its catalog, in one write, and each one the settings of this start. */
async function prepare(port: ServicePort, { settings }: ServiceOptions): Promise<void> {
  const changes = port.state.activity.length === 0 ? firstChanges() : [];
  if (!isDeepStrictEqual(port.state.settings, settings))
    changes.push({ kind: "configure", settings });
  await Promise.all(changes.map((change) => ownChange(port, change)));
}

function listen(service: Service, options: ServiceOptions): Promise<WebServer> {
  const { port, payloads, tasks } = service;
  const { place, proxy, publicUrl, rate, etcdTls, suffix, cluster } = options;
  const source = sourceOf(service);
  return listenAt(place, {
    proxy,
    publicUrl,
    tokens: options.storage.tokens,
    source,
    before: hostRoutes(port, {
      proxy,
      publicUrl,
      rate,
      etcdTls,
      suffix,
      cluster,
      onError: reportError,
    }),
    // A host with a grant needs its payload also while the database is down.
    open: Router().use(payloads?.routes() ?? Router(), monitoring(port, tasks)),
    api: Router().use(
      adminApi(refusingUnusable(port, payloads), source),
      importRoutes(port, payloads),
    ),
  });
}

async function greet(
  port: ServicePort,
  { storage: { tokens }, publicUrl, suffix }: ServiceOptions,
  server: WebServer,
  url: string,
): Promise<void> {
  const token = await withData("--data", async () =>
    (await port.confirm()) && !(await tokens.exists())
      ? addToken(tokens, { name: "admin", role: "admin" })
      : null,
  );
  const [group] = port.state.apps.get(FLATCAR_APP_ID)?.groups.values() ?? [];
  // Outside a pod, its name does not resolve.
  const isHidden =
    publicUrl === undefined &&
    "KUBERNETES_SERVICE_HOST" in process.env &&
    new URL(url).hostname === hostname();
  const page = isHidden ? `http://localhost:${new URL(url).port}` : url;
  const lines = [
    `listening on   ${server.url}`,
    `web interface  ${page}/${token === null ? "" : `#token=${token}`}`,
    token === null
      ? "admin token    was shown at the first start; 'orrery update-service token add' makes another"
      : `admin token    ${token} (shown only now)`,
    "",
    "For /etc/flatcar/update.conf:",
    `SERVER=${isHidden ? "http://ADDRESS-OF-THE-SERVICE" : url}/v1/update/${suffix === undefined ? "" : "YOUR-SECRET-SUFFIX"}`,
    `GROUP=${group?.spec.track ?? "stable"}`,
  ];
  if (server.isLoopback && publicUrl === undefined)
    lines.push("", "Only this machine can connect. For hosts, add --listen 0.0.0.0:8000.");
  if (isHidden)
    lines.push(
      "",
      "This is a pod. Open the web interface through 'kubectl port-forward', or add --url.",
    );
  console.log(lines.map(printable).join("\n"));
}

/** Prints how drains go on, why they don't begin, and which nodes are lost. */
function reportDrains({ facts }: ServicePort): Subscription {
  /** By node. The machine repeats a refusal if the host gets its updates elsewhere. */
  const said = new Map<string, string>();
  const sayOnce = (node: string, text: string): void => {
    if (said.get(node) !== text) say(text);
    said.set(node, text);
  };
  return facts.subscribe((fact) => {
    if (fact.kind === "server.drain") sayOnce(fact.node, drainText(fact));
    if (fact.kind === "server.node-lost")
      say(
        `the node ${fact.node} is not ready after its update to ${fact.version}${fact.detail ? `: ${fact.detail}` : ""}`,
      );
    const wait = fact.kind === "server.reboot-refused" ? loggedRefusal(fact.reason) : null;
    if (wait?.rule === "cordon-waits")
      sayOnce(`${wait.node}`, `the node ${wait.node} was not cordoned, because ${wait.obstacle}`);
  });
}

/** Starts what runs beside the requests while this process serves. Returns the function that stops it. */
function startTasks(service: Service, options: ServiceOptions, url: string): () => void {
  const { port, payloads, tasks } = service;
  const { webhook, upstream, mirror, cluster } = options;
  // After a takeover, the settings are those of another process.
  void prepare(port, options);
  tasks.payloads = watchPayloads(port, payloads);
  if (webhook !== undefined)
    tasks.webhook = notifyWebhook(port, { url: webhook, pageUrl: `${url}/` });
  if (upstream !== undefined)
    tasks.upstream = followUpstream(port, {
      ...upstream,
      mirror: mirror && payloads && { ...mirror, payloads },
    });
  if (cluster !== undefined) tasks.kubernetes = keepDraining(port, cluster);
  const subscription = keepBands(service);
  subscription.add(reportDrains(port));
  // It can fail only with the log, which has its own problem.
  subscription.add(keepWatchingReboots(port, options.readyTimeout).close);
  subscription.add(
    port.facts.subscribe((fact) => {
      if (fact.kind === "server.changed") say(`${fact.author} ${fact.text}`);
      if (fact.kind === "server.rollout")
        say(
          `rollout ${fact.rollout} of ${fact.version} to ${fact.group}: ${fact.event}${fact.evidence ? `, because ${fact.evidence}` : ""}`,
        );
    }),
  );
  let known: readonly string[] = [];
  const timer = setInterval(() => {
    const troubles = troublesOf(service);
    for (const trouble of troubles) if (!known.includes(trouble)) say(trouble);
    known = troubles;
    // The disk may have been full at the start.
    void prepare(port, options);
    if (cluster === undefined) void forgetNodes(port);
  }, UPKEEP_MS);
  return () => {
    clearInterval(timer);
    subscription.unsubscribe();
    for (const task of Object.values(tasks)) task.close();
  };
}

/** Keeps what kubelets and proxies have seen, to say why a request failed, a write was lost, or a pod is not ready. */

import { MILLISECOND, type Micros, SECOND } from "../../../core/kernel/index.js";
import type { ActionName, KubeletEvent, PodState } from "../../../core/models/kubelet/index.js";
import { homelessOf, isLive, selects, selectsNode } from "../../../core/models/kubernetes/index.js";
import { counted, homelessText } from "../../../core/view/index.js";
import { LastWords, type PodFix } from "../../runs/index.js";
import {
  type PodContainer,
  type PodService,
  type PodsSpec,
  type PodVolume,
  secretsOf,
  selectsPod,
  type WorkloadSpec,
} from "../../scenario/index.js";
import type { Content } from "../files/index.js";
import { OVERLAP_BYTES, type Process, type ProgramRun } from "../runtime/index.js";
import { NO_OUTPUT } from "./actions.js";
import { messageOfLine } from "./json-line.js";
import { userOf } from "./keys.js";
import { Sandbox } from "./sandbox.js";

/** Longer than the client waits for a reply. */
const REMEMBERED: Micros = 30 * SECOND;
/** The client dials within this time, also if it tries another server first, and notices within it that a connection is closed. */
const AT_ONCE: Micros = 100 * MILLISECOND;
/** A replacement may wait for its node to reboot. */
const EVICTION_LASTS: Micros = 600 * SECOND;
const QUOTED_MAX = 160;
/** The values of the client's writes. */
const VALUE = /vq\d{6}/g;

const TITLES: Readonly<Record<ActionName, string>> = {
  startupProbe: "startup probe",
  livenessProbe: "liveness probe",
  readinessProbe: "readiness probe",
  postStart: "postStart hook",
  preStop: "preStop hook",
};

/** A connection, and where it was routed. */
export interface Dial {
  readonly at: Micros;
  readonly process: Process;
  readonly service: PodService | undefined;
  readonly sandbox: Sandbox | undefined;
  readonly port: number;
  /** Whether DNS would still have given this address. */
  readonly isListed?: boolean;
}

/** What follows "because", and the change of the manifests that may help. */
export interface Cause {
  readonly cause: string;
  readonly fix?: PodFix;
}

/** Something that may have failed a request. */
interface Miss extends Cause {
  /** Present for a connection of the client itself. */
  readonly dialledAt?: Micros;
  /** The end of a container closes its connections at once, so it explains no later failure. */
  readonly isEnd?: true;
}

interface Dated {
  readonly at: Micros;
  readonly text: string;
}

/** What has happened to one container of a sandbox. */
interface History {
  /** Its latest failure, and the latest failed probe. */
  harm?: Cause;
  probe?: string;
  /** When a fault last killed it. */
  struckAt?: Micros;
  /** Why its preStop hook has failed. */
  hook?: string;
  /** A connection that its pod could not make. */
  miss?: string;
  /** Whether that went to the former address of a pod, and else the Service that had no ready pod. */
  isStale?: boolean;
  awaited?: PodService | undefined;
  /** When it last found no pod behind the Service of another workload, and why. */
  lack?: Dated | undefined;
  /** The container, while its readiness probe fails. */
  unready?: PodContainer | undefined;
}

export class Causes {
  #misses: (Miss & { readonly at: Micros })[] = [];
  readonly #histories = new Map<string, History>();
  readonly #words = new Map<string, LastWords>();
  readonly #evictions = new Map<WorkloadSpec, Dated>();
  /** The workloads whose readiness probe has failed for lack of another Service. */
  readonly #blocked = new Map<WorkloadSpec, Dated>();
  /** By value, the latest removal of a file that had it. */
  readonly #removals = new Map<string, string>();
  /** By the user of an account, the first of its requests that the API has forbidden. */
  readonly refusals: Map<string, string> = new Map();
  /** Set if the real API decides which pods a Service has. */
  whyEmpty: ((service: PodService) => string) | undefined;
  readonly #kills: { readonly at: Micros; readonly cause: string }[] = [];

  constructor(
    private readonly run: ProgramRun,
    private readonly spec: PodsSpec,
  ) {}

  #historyOf({ address }: Sandbox, container: string): History {
    return this.#histories.getOrInsert(`${address} ${container}`, {});
  }

  /** Short, on one line and without secrets. */
  quoted(text: string): string {
    // Masked first, because a part of a secret would not be recognised.
    const line = secretsOf(this.run.simulation.scenario).mask(text).replace(/\s+/g, " ").trim();
    return `"${line.length > QUOTED_MAX ? `${line.slice(0, QUOTED_MAX)}…` : line}"`;
  }

  #addMiss(miss: Miss): void {
    const { at } = this.run;
    if ((this.#misses[0]?.at ?? at) < at - 2 * REMEMBERED)
      this.#misses = this.#misses.filter((each) => each.at >= at - REMEMBERED);
    this.#misses.push({ ...miss, at });
  }

  /** A pod of a StatefulSet has the name of its predecessor, but must not be quoted with that one's lines. */
  began({ name, workload }: Sandbox, only?: PodContainer): void {
    for (const container of only ? [only] : workload.containers)
      this.#words.delete(`${name}/${container.name}`);
  }

  #lastLineOf(pod: string, container: string): string | undefined {
    return this.#words.get(`${pod}/${container}`)?.fatal;
  }

  printed(unit: string, text: string): void {
    this.#words.getOrInsertComputed(unit, () => new LastWords()).add(messageOfLine(text));
  }

  /** @param how - `unreachable`: the Service had no endpoint, or the pod is gone */
  missed(dial: Dial, how: "unreachable" | "refused" | "broken"): void {
    const { pod, unit } = dial.process;
    const running = dial.sandbox?.workload.containers.filter(({ role }) => role !== "init");
    // The only container of a pod has dialled itself, as for a trace.
    if (this.spec.api && pod === dial.sandbox && running?.length === 1) return;
    const miss = this.#causeOf(dial, how);
    this.#addMiss(pod ? miss : { ...miss, dialledAt: dial.at });
    if (!(pod instanceof Sandbox)) return;
    const awaited = dial.sandbox === undefined ? dial.service : undefined;
    const hasPort = awaited?.ports.some(({ port }) => port === dial.port);
    Object.assign(this.#historyOf(pod, unit.replace(/.*\//, "")), {
      // A budget or a further replica would not help a pod that waits for the first start of another.
      miss: hasPort ? `the Service ${awaited?.name} had no ready pod` : miss.cause,
      isStale: dial.service === undefined && dial.sandbox?.isOpen === false,
      awaited,
    });
    if (awaited === undefined || !hasPort || selectsPod(awaited, pod.workload)) return;
    const eviction = this.#recentAmong(this.#evictions, awaited, EVICTION_LASTS);
    const text = eviction === undefined ? miss.cause : `after ${eviction}, ${miss.cause}`;
    const history = this.#historyOf(pod, unit.replace(/.*\//, ""));
    history.lack = { at: this.run.at, text };
    // The kubelet reports only the first failure of a probe, which may have met the pod that was stopping.
    if (history.unready !== undefined) this.#noteBlocked(pod, history.unready, history);
  }

  /** Forgets why a pod was unready, so that its next outage gets its own reason. */
  ready(sandbox: Sandbox): void {
    this.#blocked.delete(sandbox.workload);
    for (const { name } of sandbox.workload.containers)
      Object.assign(this.#historyOf(sandbox, name), { lack: undefined, unready: undefined });
  }

  /** Notes that a pod was told to stop. */
  stopping({ name, node, workload }: Sandbox): void {
    const { at, simulation } = this.run;
    const host = simulation.name(node);
    const nodes = simulation.operator.drivers.kubernetes?.cluster.nodes ?? [];
    if (nodes.some((each) => each.name === host && each.isCordoned))
      this.#evictions.set(workload, { at, text: `the eviction of ${name} from ${host}` });
  }

  /** What was noted of a Service's workload within some time. */
  #recentAmong(
    notes: ReadonlyMap<WorkloadSpec, Dated>,
    service: PodService,
    within: Micros,
  ): string | undefined {
    const isRecent = ([workload, { at }]: [WorkloadSpec, Dated]): boolean =>
      at > this.run.at - within && selectsPod(service, workload);
    return notes.entries().find(isRecent)?.[1].text;
  }

  /** The first reason stays, because Services that need each other would nest theirs without end. */
  #noteBlocked({ workload }: Sandbox, container: PodContainer, { lack }: History): void {
    const { at } = this.run;
    if (lack === undefined || lack.at < at - REMEMBERED) return;
    const before = this.#blocked.get(workload);
    const probe = `the readiness probe of ${workload.name} (${container.readinessProbe?.place})`;
    const text =
      before !== undefined && before.at > at - REMEMBERED
        ? before.text
        : `${probe} needs another Service: ${lack.text}`;
    this.#blocked.set(workload, { at, text });
  }

  /** The Services that have had no ready pod at the last tries of this pod's containers. */
  awaitedBy(sandbox: Sandbox): PodService[] {
    return sandbox.workload.containers.flatMap(
      ({ name }) => this.#historyOf(sandbox, name).awaited ?? [],
    );
  }

  #causeOf(dial: Dial, how: string): Cause {
    const { process, service, sandbox, port, isListed } = dial;
    const { pod, unit } = process;
    if (sandbox === undefined) return { cause: this.#whyNoEndpoint(service as PodService, port) };
    const { workload } = sandbox;
    const { name } = workload;
    // The built-in client looks each name up again, but a module may keep an address.
    const isModule = this.run.simulation.scenario.workload?.client !== undefined;
    const keeper =
      pod instanceof Sandbox ? pod.workload.name : isModule && !isListed && "the client";
    if (service === undefined && keeper && !sandbox.isOpen)
      return {
        cause: `${keeper} still dials the former address of ${sandbox.name}, which that pod no longer has`,
      };
    if (pod === sandbox && sandbox.isTerminating) {
      const caller = unit.replace(/.*\//, "");
      return this.#stopsEarly(
        sandbox,
        `the container on port ${port} of ${name} ends at SIGTERM while ${caller} in the same pod still needs it`,
      );
    }
    if (service === undefined || service.publishesNotReady)
      return {
        cause: `${name} ${sandbox.isTerminating ? "was stopping" : "did not answer"} on port ${port}`,
      };
    if (sandbox.isTerminating) {
      const what = how === "broken" ? "drops connections" : "stops listening";
      return this.#stopsEarly(sandbox, `${name} ${what} at SIGTERM while it is still an endpoint`);
    }
    if (!sandbox.isOpen) return { cause: `${name} is still an endpoint while its node is down` };
    const harm = workload.containers.flatMap(
      (each) => this.#historyOf(sandbox, each.name).harm ?? [],
    )[0];
    if (harm !== undefined) return harm;
    const cause = `${name} counts as ready while it does not listen on port ${port} (${workload.place})`;
    return { cause, fix: { kind: "readinessProbe", workload: name, port } };
  }

  /** A sleep would help, also in place of a hook that has failed. */
  #stopsEarly(sandbox: Sandbox, what: string): Cause {
    const { name: workload, place, containers } = sandbox.workload;
    const [hook] = containers.flatMap(({ name }) => this.#historyOf(sandbox, name).hook ?? []);
    if (hook === undefined)
      return { cause: `${what} (${place})`, fix: { kind: "preStop", workload } };
    return {
      cause: `${what}, and ${hook}`,
      fix: { kind: "preStop", workload, replacesHook: true },
    };
  }

  #whyNoEndpoint(service: PodService, port: number): string {
    const subject = `the Service ${service.name}`;
    if (service.ports.every((each) => each.port !== port)) return `${subject} has no port ${port}`;
    const blocked = this.#recentAmong(this.#blocked, service, REMEMBERED);
    if (blocked !== undefined) return `${subject} had no ready pod, and ${blocked}`;
    if (this.whyEmpty) return this.whyEmpty(service);
    const [only, second] = this.spec.workloads.filter((workload) => selectsPod(service, workload));
    if (only === undefined || second !== undefined) return `${subject} had no ready pod`;
    const homeless = this.spec.arePlaced && this.#whyHomeless(only);
    if (homeless) return `${subject} had no ready pod, and ${homeless}`;
    const hasBudget = this.run.simulation.scenario.kubernetes?.cluster.budgets.some(
      ({ namespace, selector }) => namespace === only.namespace && selects(selector, only.labels),
    );
    const lack = only.pods.length === 1 ? "only one replica" : !hasBudget && "no disruption budget";
    return `${subject} had no ready pod${lack ? `, and ${only.name} has ${lack} (${only.place})` : ""}`;
  }

  /** Undefined unless a pod of the workload waits for a node, and none has one. */
  #whyHomeless({ name, namespace, pods, volumes }: WorkloadSpec): string | undefined {
    const cluster = this.run.simulation.operator.drivers.kubernetes?.cluster;
    const own = [...(cluster?.pods.entries() ?? [])].filter(
      ([, pod]) =>
        isLive(pod) &&
        !pod.isTerminating &&
        pods.some((each) => pod.name === `${namespace}/${each}`),
    );
    const [[id, pod] = []] = own;
    if (!cluster || id === undefined || own.some(([, { node }]) => node !== null)) return undefined;
    const homes = cluster.nodes.filter((node) => selectsNode(pod?.spec.volumes ?? [], node));
    const claim = volumes.find(({ kind }) => kind === "claim");
    return claim && homes.length === 1
      ? `${name} must wait for ${homes[0]?.name}, which alone has its volume ${claim.name} (${claim.place})`
      : homelessText(homelessOf(cluster, id));
  }

  /** Notes the end of a container, which takes the requests with it that it has not answered. */
  ended(sandbox: Sandbox, { unit }: Process): void {
    const harm = this.#historyOf(sandbox, unit.replace(/.*\//, "")).harm;
    const what = `${sandbox.workload.name} ends at SIGTERM before it has answered, while it is still an endpoint`;
    const miss = harm ?? (sandbox.isTerminating && this.#stopsEarly(sandbox, what));
    if (miss) this.#addMiss({ ...miss, isEnd: true });
  }

  /** Only a container that keeps data can lose some by a kill. */
  #noteKill(
    { workload: { containers, volumes } }: Sandbox,
    container: string,
    cause: string,
  ): void {
    const lasting = volumes.flatMap(({ kind, name }) =>
      kind === "claim" || kind === "hostPath" ? name : [],
    );
    const mounts = containers.find(({ name }) => name === container)?.mounts ?? [];
    if (mounts.some(({ volume, isReadOnly }) => !isReadOnly && lasting.includes(volume)))
      this.#kills.push({ at: this.run.at, cause });
  }

  struck({ pod, host, unit }: Process, fault: number): void {
    if (!(pod instanceof Sandbox)) return;
    const container = unit.replace(/.*\//, "");
    const cause = `a fault killed ${container} of ${pod.workload.name}`;
    Object.assign(this.#historyOf(pod, container), { harm: { cause }, struckAt: this.run.at });
    this.#noteKill(pod, container, cause);
    this.run.record(host, "kubelet.event", { pod: pod.name, reason: "struck", text: cause, fault });
  }

  event(sandbox: Sandbox, container: PodContainer, event: KubeletEvent): void {
    const history = this.#historyOf(sandbox, container.name);
    const { reason } = event;
    const text = this.#textOf(sandbox, container, event);
    const { name: workload } = sandbox.workload;
    // The fault has been told.
    if (reason === "exited" && history.struckAt === this.run.at) return;
    if (reason === "probe-failed") history.probe = text;
    else if (reason === "killed" && event.action === "livenessProbe" && !container.startupProbe)
      history.harm = { cause: text, fix: { kind: "startupProbe", workload } };
    else if (reason === "killed" || reason === "exited") history.harm = { cause: text };
    if (reason === "probe-failed" && event.action === "readinessProbe") {
      history.unready = container;
      this.#noteBlocked(sandbox, container, history);
    }
    if (reason === "hook-failed") history.hook = text;
    if (reason === "grace-expired") this.#noteKill(sandbox, container.name, text);
    this.run.record(this.run.simulation.name(sandbox.node), "kubelet.event", {
      pod: sandbox.name,
      reason,
      text,
    });
  }

  #textOf({ name: pod, workload }: Sandbox, container: PodContainer, event: KubeletEvent): string {
    const name =
      workload.containers.length === 1 ? workload.name : `${container.name} in ${workload.name}`;
    if (event.reason === "grace-expired")
      return `${name} did not end at SIGTERM, and got SIGKILL after its grace period of ${event.seconds} s (${container.place})`;
    if (event.reason === "exited") {
      const last = this.#lastLineOf(pod, container.name);
      return `${name} exited with status ${event.code}${last ? ` after ${this.quoted(last)}` : ""}`;
    }
    const action = `the ${TITLES[event.action]} of ${name} (${container[event.action]?.place})`;
    return `${action} ${event.reason === "killed" ? "killed it" : "failed"}${event.problem === NO_OUTPUT ? "" : `: ${this.quoted(event.problem)}`}`;
  }

  removedVolumes(
    { workload, node }: Sandbox,
    removed: ReadonlyMap<PodVolume, readonly Content[]>,
    endOf: "pod" | "boot",
  ): void {
    const host = this.run.simulation.name(node);
    const ofEmptyDir =
      endOf === "pod" ? "was removed with its pod" : `was in memory when ${host} went down`;
    for (const [{ kind, name, place }, contents] of removed) {
      const fate = kind === "emptyDir" ? ofEmptyDir : `stayed on ${host} when its pod left`;
      this.removedFiles(
        contents,
        `${workload.name} kept it in the ${kind} ${name} (${place}), which ${fate}`,
      );
    }
  }

  removedFiles(contents: readonly Content[], cause: string): void {
    for (const content of contents)
      for (const [from, to] of content.extents()) {
        // A value may span two extents.
        const bytes = content.bytes(from, to + OVERLAP_BYTES);
        if (!bytes.includes("vq")) continue;
        for (const { 0: value, index } of bytes.toString("latin1").matchAll(VALUE))
          if (from + index < to) this.#removals.set(value, cause);
      }
  }

  /** @param sent - when the client sent the request, which has just failed */
  whyFailed(sent: Micros): Cause | undefined {
    const misses = this.#misses.filter(
      ({ at, isEnd }) => at >= sent && !(isEnd && at < this.run.at - AT_ONCE),
    );
    const found =
      misses.find(({ dialledAt = -1 }) => dialledAt >= sent && dialledAt < sent + AT_ONCE) ??
      misses.find(({ dialledAt }) => dialledAt === undefined);
    return found && { cause: found.cause, ...(found.fix && { fix: found.fix }) };
  }

  missesSince(time: Micros): string[] {
    return [...new Set(this.#misses.flatMap(({ at, cause }) => (at >= time ? cause : [])))];
  }

  lastLinesOf({ name, workload }: Sandbox): string[] {
    return workload.containers.flatMap((container) => {
      const last = this.#lastLineOf(name, container.name);
      return last ? `${name}/${container.name} printed ${this.quoted(last)}` : [];
    });
  }

  /** Undefined unless a removed file had the value, or a container got SIGKILL after the write. */
  whyLost(value: string, confirmedAt: Micros): string | undefined {
    return this.#removals.get(value) ?? this.#kills.find(({ at }) => at >= confirmedAt)?.cause;
  }

  whyUnready(sandbox: Sandbox, { containers }: PodState, running: readonly Process[]): string {
    for (const [i, { name, role }] of sandbox.workload.containers.entries()) {
      const { isReady = false, phase, exitCode, starts = 0 } = containers[i] ?? {};
      const hasCompleted = phase === "exited" && exitCode === 0;
      const mustEnd = role === "init" || (role === "main" && sandbox.workload.kind === "Job");
      if (mustEnd ? hasCompleted : isReady) continue;
      const { harm, probe, miss, isStale } = this.#historyOf(sandbox, name);
      const last = this.#lastLineOf(sandbox.name, name);
      const own =
        (phase === "running" && starts === 1 ? undefined : harm?.cause) ??
        probe ??
        `its container ${name} has not ${mustEnd ? "ended" : "started"}`;
      const polled = running.find(({ unit }) => unit.endsWith(`/${name}`))?.polledCommand;
      const symptom = `${own}${starts > 1 ? `, in ${counted(starts, "start")}` : ""}`;
      // A probe that fails is only the consequence of these.
      return [
        ...[this.refusals.get(userOf(sandbox.workload)) ?? []].flat(),
        ...(polled ? [`it starts ${this.quoted(polled)} again and again, without a pause`] : []),
        ...(isStale ? [miss, symptom] : [symptom, miss]).filter(Boolean),
        ...(last && !own.includes(this.quoted(last))
          ? [`its last line is ${this.quoted(last)}`]
          : []),
      ].join("; ");
    }
    return "its node has not reported it";
  }

  /** The changes that may help the containers that have been killed. */
  get fixes(): PodFix[] {
    return [...this.#histories.values()].flatMap(({ harm }) => harm?.fix ?? []);
  }
}

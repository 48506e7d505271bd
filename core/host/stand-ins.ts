import { nameMatches } from "../kernel/index.js";
import type { ExecProcess } from "../models/systemd/index.js";
import { baseName } from "../text/words/index.js";
import type { HostStep } from "./context.js";
import { sourceOf } from "./programs.js";
import {
  type Service,
  type StandIn,
  serviceOfCommand,
  serviceOfContainer,
  serviceOfScript,
  serviceOfUnit,
} from "./services.js";

/** Records a process that is no modelled daemon, if it starts a service that matters. */
export function noteProcess(step: HostStep, { unit, argv }: ExecProcess, isStock: boolean): void {
  const script = sourceOf(step.host, argv);
  const service = serviceOfCommand(argv) ?? serviceOfScript(script?.text ?? "");
  if (service === undefined) return;
  const instead = isStock && service.role === "etcd" ? "coreos.etcd2" : service.role;
  note(step, { unit, program: service.name, instead }, [unit, baseName(argv[0] ?? "")]);
  // A cloud-config writes the manifests after the boot.
  if (service.role === "kubernetes") noteFiles(step);
}

/** Records an etcd whose settings are unknown. */
export function noteEtcd(step: HostStep, unit: string): void {
  note(step, { unit, program: "etcd", instead: "etcd" }, [unit]);
}

/** Records a client whose etcd server is no host of the scenario. */
export function noteUnknownServer(step: HostStep, unit: string, server: string): void {
  note(step, { unit, program: server, instead: "etcd-server" }, [unit]);
}

/** Records the units whose files are unknown. It doesn't wait for their start, because the script that starts one may not be modelled. */
export function noteAssumedUnits(step: HostStep): void {
  const { host, out } = step;
  for (const { name: unit, isStarted } of host.config.ignition?.assumedUnits ?? []) {
    if (!isStarted) continue;
    const service = serviceOfUnit(unit);
    if (service === undefined) {
      out.facts.push({ kind: "host.not-modelled", unit, program: "", instead: "unit-file" });
    } else note(step, { unit, program: service.name, instead: service.role }, [unit]);
  }
}

/** Records that Ignition is only assumed to have succeeded. */
export function noteDoubtfulBoot(step: HostStep): void {
  if (step.host.config.ignition?.isDoubtful !== true) return;
  note(step, { unit: "ignition", program: "ignition", instead: "first-boot" }, []);
}

/** Those of users. Root's quadlets become units. */
const QUADLET =
  /(?:^\/etc\/containers\/systemd\/users|\/\.config\/containers\/systemd)\/.*\.container$/;
/** Pods of the kubelet, and those that a `.kube` quadlet has beside it. */
const POD = /^\/etc\/(?:kubernetes\/manifests\/[^./][^/]*|containers\/systemd\/.*\.ya?ml)$/;

/** Records the services in static pods, and in rootless quadlets without a service, because nothing runs these files. */
export function noteFiles(step: HostStep): void {
  for (const [path, text] of step.host.files) {
    const service = QUADLET.test(path) ? ofQuadlet(text) : POD.test(path) ? ofPod(text) : undefined;
    if (service === undefined) continue;
    const unit = baseName(path).replace(/\.\w+$/, ".service");
    if (QUADLET.test(path) && step.host.files.has(`/etc/systemd/system/${unit}`)) continue;
    note(step, { unit: path, program: service.name, instead: service.role }, [unit]);
  }
}

function ofQuadlet(text: string): Service | undefined {
  const lines = text.replaceAll("\\\n", " ");
  const words = (key: string) =>
    new RegExp(`^[ \\t]*${key}[ \\t]*=(.*)`, "m").exec(lines)?.[1]?.match(/[^\s"']+/g) ?? [];
  const image = words("Image")
    .join("")
    .replace(/\.image$/, "");
  return serviceOfContainer(image, [...words("Entrypoint"), ...words("Exec")]);
}

function ofPod(text: string): Service | undefined {
  return [...text.matchAll(/^[^#\n]*?\bimage"?:\s*["']?([^\s"',]+)/gm)]
    .map(([, image = ""]) => serviceOfContainer(image, commandOfPod(text)))
    .find((service) => service !== undefined);
}

/** Tells a pod that only backs etcd up from a member. */
const commandOfPod = (text: string): string[] =>
  /\bsnapshot\W+save\b/.test(text) && !/--(?:data-dir|listen-)/.test(text) ? ["etcdctl"] : [];

/** @param names - under which `processes:` can describe it, besides the name of its program */
function note({ host, out }: HostStep, standIn: StandIn, names: readonly string[]): void {
  const { unit, program, instead } = standIn;
  const { processes = [], roles = [] } = host.config.described ?? {};
  const all = [program, ...names.flatMap((name) => [name, name.replace(/\.[a-z]+$/, "")])];
  const isDescribed =
    roles.some((role) => role === instead) ||
    processes.some((pattern) => all.some((name) => nameMatches(pattern, name))) ||
    host.config.bootSetup?.some(({ lostWith }) => lostWith === unit) === true;
  if (isDescribed || host.standIns?.some((known) => known.unit === unit) === true) return;
  host.standIns = [...(host.standIns ?? []), standIn];
  host.notModelled ??= new Set();
  host.notModelled.add(unit);
  out.facts.push({ kind: "host.not-modelled", unit, program, instead });
}

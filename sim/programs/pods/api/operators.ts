/**
 * Follows the writes of operators in the audit log, and carries out the fault `kill-operator`. An operator is a workload of the
 * manifests that writes to the API, and whose pods the client's Service does not lead to.
 */
import type { LogRecord, Micros } from "../../../../core/kernel/index.js";
import { fieldsOf } from "../../../../core/view/index.js";
import type { ApiQuestion } from "../../../actors/index.js";
import type { WriteFact } from "../../../runs/index.js";
import { API_HOST, type Fault } from "../../../scenario/index.js";
import type { Process, ProgramRun } from "../../runtime/index.js";
import type { Causes } from "../causes.js";
import type { Sandbox } from "../sandbox.js";
import type { Services } from "../services.js";
import type { Request } from "./audit.js";
import { endpointsIn, type View } from "./view.js";

const VERBS = ["create", "update", "patch", "delete", "deletecollection"];
/** These change nothing that an operator manages, and would crowd out the writes that do. */
const ROUTINE = /^(?:leases|events|serviceaccounts\/token|tokenreviews|\w*subject\w*reviews)$/;

/** Such as `patch clusters/status`. Undefined for a read, a routine write, and a request that the API has refused. */
export function writeIn({ verb, resource, part, status }: Request): string | undefined {
  const target = part === "" ? resource : `${resource}/${part}`;
  const isWrite = VERBS.includes(verb) && status >= 200 && status < 300;
  return isWrite && !ROUTINE.test(target) ? `${verb} ${target}` : undefined;
}

const titleOf = ({ namespace, workload }: Sandbox): string =>
  `${workload.kind} ${namespace}/${workload.name}`;

/** It lasts until the next one begins, so it has the reboot too. Nodes that are cordoned together share one. */
interface Drain {
  readonly since: Micros;
  /** Whether its node had a pod of the client's Service. */
  movesService: boolean;
  /** Each workload with each kind of write that has been recorded. */
  readonly told: Set<string>;
}

export interface OperatorsContext {
  readonly run: ProgramRun;
  readonly view: View;
  readonly services: Services;
  readonly causes: Causes;
  processesOf(sandbox: Sandbox): readonly Process[];
}

export class Operators {
  /** The workloads that the client's Service has ever led to. A standby is not among its endpoints, but is no operator either. */
  readonly #servers = new Set<string>();
  readonly #cordoned = new Set<string>();
  #drain: Drain | undefined;
  /** Those that have begun, and have neither struck nor ended. */
  #kills: Extract<Fault, { kind: "kill-operator" }>[] = [];

  constructor(private readonly context: OperatorsContext) {}

  fact({ kind, at, data }: LogRecord): void {
    if (kind === "api.asked") this.#followDrain((data as ApiQuestion).effect, at);
    if (kind === "fault.end") this.#disarm(Number(fieldsOf(data).id));
    if (kind !== "fault.begin") return;
    const fault = fieldsOf(data).fault as Fault;
    if (fault.kind === "kill-operator") this.#kills.push(fault);
  }

  /** Call it when an EndpointSlice has changed. */
  noteEndpoints(): void {
    for (const sandbox of this.#endpoints) this.#servers.add(titleOf(sandbox));
  }

  /** Call it with each request of a pod, before the pod has its reply. */
  audit(request: Request): void {
    const { run, services } = this.context;
    const [write, sandbox] = [writeIn(request), services.at(request.address)];
    if (write === undefined || sandbox === undefined || !this.#isOperator(sandbox)) return;
    const workload = sandbox.workload.name;
    const fact: WriteFact = { workload, write, name: request.name ?? "" };
    const kill = this.#kills.find(
      (each) => ["", workload].includes(each.workload) && ["", write].includes(each.write),
    );
    const drain = this.#drain;
    if (kill !== undefined && this.#kill(sandbox, kill.id, fact)) return;
    if (drain === undefined || drain.told.has(`${workload} ${write}`)) return;
    drain.told.add(`${workload} ${write}`);
    const { since, movesService } = drain;
    run.record(API_HOST, "api.wrote", { ...fact, since, movesService });
  }

  /** Returns false if the pod has ended since it sent the request. */
  #kill(sandbox: Sandbox, fault: number, fact: WriteFact): boolean {
    const { run, causes, processesOf } = this.context;
    if (processesOf(sandbox).length === 0) return false;
    this.#disarm(fault);
    run.record(API_HOST, "api.wrote", { ...fact, fault });
    // The API server is in the middle of a call now. Its reply still has to cross the network.
    run.schedule(run.at, () => {
      for (const process of [...processesOf(sandbox)]) {
        causes.struck(process, fault);
        process.kill("SIGKILL");
      }
    });
    return true;
  }

  #disarm(fault: number): void {
    this.#kills = this.#kills.filter(({ id }) => id !== fault);
  }

  #followDrain({ host, request }: ApiQuestion["effect"], at: Micros): void {
    if (request.kind === "uncordon") this.#cordoned.delete(host);
    if (request.kind !== "cordon") return;
    if (this.#drain === undefined || this.#cordoned.size === 0)
      this.#drain = { since: at, movesService: false, told: new Set() };
    this.#cordoned.add(host);
    const { simulation } = this.context.run;
    this.#drain.movesService ||= this.#endpoints.some(({ node }) => simulation.name(node) === host);
  }

  /** The pods behind the client's Services. */
  get #endpoints(): Sandbox[] {
    const { view, services } = this.context;
    const slices = view.all("EndpointSlice");
    return services.servers.flatMap(({ host, namespace }) => {
      // A member of a headless Service is named as in `db-0.db`.
      const name = host.replace(/^.*\./, "");
      return endpointsIn(slices, { name, namespace }, services).map(({ sandbox }) => sandbox);
    });
  }

  #isOperator(sandbox: Sandbox): boolean {
    const { view } = this.context;
    const pod = view.get("Pod", sandbox.namespace, sandbox.name);
    return pod !== undefined && view.ownerOf(pod).isWritten && !this.#servers.has(titleOf(sandbox));
  }
}

import type { Observable } from "rxjs";
import type { Micros } from "../../../core/kernel/index.js";
import type { EtcdReply, V2Request } from "../../../core/models/etcd/index.js";
import type {
  SystemdReply,
  SystemdRequest,
  UnitStatus,
} from "../../../core/models/systemd/index.js";
import type { V2Call } from "../../clients/etcd/index.js";

/** The etcd that fleetd uses: a client of the real one, or an `EtcdShadow` in a dry run. */
export interface EtcdPort {
  call(request: V2Request, timeout: Micros | null, replied: (reply: EtcdReply) => void): V2Call;
}

/** The systemd that fleetd uses: the host's own, or a `SystemdShadow` in a dry run. */
export interface SystemdPort {
  request(request: SystemdRequest): Promise<SystemdReply>;
  readonly changes: Observable<UnitStatus>;
}

/** True if a request changes keys. */
export function isWrite(request: V2Request): boolean {
  return request.op !== "get" && request.op !== "watch";
}

/** True if a request changes something on the host. */
export function isChange(request: SystemdRequest): boolean {
  return request.call !== "list-units" && request.call !== "read-units";
}

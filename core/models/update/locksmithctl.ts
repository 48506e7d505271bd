import type { EtcdReply, V2Request } from "../etcd/index.js";
import { readSemaphore, setSemaphoreRequest } from "./reboot-lock.js";
import { lock, setMax, unlock } from "./semaphore.js";

/** A command of locksmithctl. */
export type LocksmithctlCommand =
  | { readonly command: "lock"; readonly holder: string }
  | { readonly command: "unlock"; readonly holder: string }
  | { readonly command: "set-max"; readonly max: number };

export type LocksmithctlStep =
  | { readonly ok: true; readonly request: V2Request }
  | { readonly ok: false; readonly error: string };

/**
 * Returns what locksmithctl does after its first request. That request is
 * `getSemaphoreRequest(group)`, preceded by `createSemaphoreRequest` as in every lock client;
 * `reply` is its reply.
 */
export function locksmithctl(
  command: LocksmithctlCommand,
  group: string,
  reply: EtcdReply,
): LocksmithctlStep {
  const read = readSemaphore(reply);
  if (!read.ok) return read;
  const { semaphore, index } = read;
  const result =
    command.command === "set-max"
      ? setMax(semaphore, command.max)
      : command.command === "lock"
        ? lock(semaphore, command.holder)
        : unlock(semaphore, command.holder);
  if (!result.ok) return result;
  return { ok: true, request: setSemaphoreRequest(group, result.semaphore, index) };
}

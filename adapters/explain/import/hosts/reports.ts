import { SECOND } from "../../../../core/kernel/index.js";
import { textOf } from "../../../../core/view/index.js";
import type { Finding } from "../program.js";
import { amended, type HostPass } from "./by-host.js";

/** Makes one fact of the kernel's report of a kill. Its line is the one that names the victim. */
export const joinKills: HostPass = (facts) => {
  const out: Finding[] = [];
  let open = -1;
  for (const fact of facts) {
    const before = fact.kind === "host.out-of-memory" ? out[open] : undefined;
    const pids = [before, fact].map((one) => textOf(one?.data ?? {}, "pid"));
    const isSame = pids.includes("") || pids[0] === pids[1];
    if (before !== undefined && isSame && fact.at - before.at <= 5 * SECOND) {
      const limit = before.data.limit === true || fact.data.limit === true;
      const entry = pids[1] === "" ? before.entry : fact.entry;
      out[open] = { ...amended(before, { ...fact.data, limit }), entry };
    } else if (out.push(fact) > 0 && fact.kind === "host.out-of-memory") open = out.length - 1;
  }
  return out;
};

/** How long the lines about one failed attempt may be apart. */
const ATTEMPT_MAX = 120 * SECOND;

/** Steps that say less than any other: the place where an error showed, not what it was. */
const VAGUE = ["", "download", "finalize", "write"];

const isFailedCheck = ({ kind, data }: Finding): boolean =>
  kind === "update.checked" && !["noupdate", "update"].includes(textOf(data, "result"));

/** Makes one fact of the lines about a failed check or update, with the most telling step and message. */
export const joinUpdateErrors: HostPass = (facts) => {
  const out: Finding[] = [];
  let open = -1;
  let isDownloading = false;
  /** Whether the open fact is only a failed transfer, which the next line may assign to a check or a download. */
  let isTransfer = false;
  for (const found of facts) {
    const { kind, data } = found;
    if (kind === "update.status") isDownloading = data.status === "DOWNLOADING";
    const wasTransfer = isTransfer;
    const failed = isDownloading
      ? { kind: "update.failed", data: { ...data, step: "download" } }
      : { kind: "update.checked", data: { ...data, result: "no-answer" } };
    const fact: Finding = kind === "update.transfer-failed" ? { ...found, ...failed } : found;
    if (fact.kind !== "update.failed" && !isFailedCheck(fact)) {
      if (kind === "update.checked" || kind === "host.up") [open, isDownloading] = [-1, false];
      out.push(fact);
      continue;
    }
    const before = out[open];
    const step = textOf(fact.data, "step");
    const isMute = fact.kind === "update.failed" && step === "" && fact.data.message === undefined;
    if (before === undefined || fact.at - before.at > ATTEMPT_MAX) {
      open = out.push(fact) - 1;
      isTransfer = kind === "update.transfer-failed";
    } else if (!isMute && kind !== "update.transfer-failed") {
      const had = textOf(before.data, "step");
      const isBetter =
        wasTransfer ||
        (before.kind === "update.failed" &&
          (fact.kind === "update.failed"
            ? had === "" || (VAGUE.includes(had) && !VAGUE.includes(step))
            : had === "" && before.data.message === undefined));
      const message = textOf(before.data, "message") || textOf(fact.data, "message");
      out[open] = isBetter
        ? {
            ...fact,
            at: before.at,
            data: { ...fact.data, message: textOf(fact.data, "message") || message },
          }
        : { ...before, data: { ...fact.data, ...before.data, message } };
      isTransfer = false;
    }
  }
  return out;
};

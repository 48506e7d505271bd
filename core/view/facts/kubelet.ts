import { lookUp, type Reader, type Row } from "./row.js";

const STATUSES: Readonly<Record<string, string>> = {
  ready: "was ready",
  unready: "was no longer ready",
  ended: "had ended",
  gone: "had stopped",
};

/** Facts of the kubelets that run the pods of manifests. Their host is the node. */
export const KUBELET = {
  "kubelet.status": {
    about: "A kubelet reported the `status` of a `pod`: ready, unready, ended or gone",
    line: ({ text }: Reader) => `${text("pod")} ${text("status")}`,
    sentence: ({ host, text }: Reader) =>
      `${text("pod")} on ${host} ${lookUp(STATUSES, text("status")) ?? text("status")}`,
  },
  "kubelet.stopping": {
    about: "A kubelet began to stop a `pod` that was evicted or deleted",
    line: ({ text }: Reader) => text("pod"),
    sentence: ({ host, text }: Reader) => `${text("pod")} on ${host} was told to stop`,
  },
  "kubelet.event": {
    about: "A probe or a hook of a `pod` failed, or one of its containers exited or was killed",
    line: ({ text }: Reader) => `${text("pod")}: ${text("text")}`,
    sentence: ({ text }: Reader) => `in ${text("pod")}, ${text("text")}`,
    isMinor: ({ data }: Reader) => data.reason === "probe-failed",
  },
} as const satisfies Readonly<Record<string, Row>>;

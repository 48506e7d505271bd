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
  "kubelet.untested": {
    about: "A kubelet met something that is not simulated. The `text` names it",
    line: ({ text }: Reader) => text("text"),
    sentence: ({ text }: Reader) => `the run did not simulate ${text("text")}`,
    isMinor: () => true,
  },
} as const satisfies Readonly<Record<string, Row>>;

/** What programs have done through the real API of Kubernetes. */
export const API = {
  "api.missed": {
    about: "A `workload` dialled the API of Kubernetes in a run without it",
    sentence: ({ text }: Reader) => `${text("workload")} dialled the API of Kubernetes`,
  },
  "api.ready": {
    about: "The real API of Kubernetes has started",
    sentence: () => "the API of Kubernetes was ready",
  },
  "api.asked": {
    about: "A rollout's driver sent the API a request about a node",
    sentence: ({ host }: Reader) => `the driver asked the API about ${host}`,
    isMinor: () => true,
  },
  "api.answered": {
    about: "The API gave its `reply` to such a request",
    sentence: ({ host }: Reader) => `the API answered the driver about ${host}`,
    isMinor: () => true,
  },
  "api.forbidden": {
    about:
      "The API refused a request of a pod for lack of a role. Each kind of request is told once",
    line: ({ text }: Reader) => text("text"),
    sentence: ({ text }: Reader) => text("text"),
  },
  "api.wrote": {
    about:
      "The `workload` of an operator made its first `write` of a kind in a drain, or the write after which a `fault` killed it",
    sentence: ({ text, data }: Reader) => {
      const write = `the write "${text("write")}"${text("name") && ` (${text("name")})`}`;
      return data.fault === undefined
        ? `${text("workload")} made ${write}`
        : `${text("workload")} made ${write}, and was killed before it had the reply`;
    },
    isMinor: ({ data }: Reader) => data.fault === undefined,
  },
  "api.lease": {
    about: "A `lease` got another `holder`, or none",
    sentence: ({ text }: Reader) =>
      text("holder") === ""
        ? `the Lease ${text("lease")} was released`
        : `${text("holder")} took the Lease ${text("lease")}`,
  },
  "api.label": {
    about: "A program set a `label` of a `pod` to a `value`, or removed it",
    sentence: ({ text }: Reader) =>
      text("value") === ""
        ? `${text("pod")} lost the label ${text("label")}`
        : `${text("pod")} got the label ${text("label")}=${text("value")}`,
  },
  "api.endpoints": {
    about: "A program pointed a `service` without a selector at other `pods`",
    sentence: ({ text }: Reader) =>
      `the Service ${text("service")} led to ${text("pods") || "no pod"}`,
  },
} as const satisfies Readonly<Record<string, Row>>;

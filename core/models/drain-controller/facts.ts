import type { Blocker, PodEvent } from "../kubernetes/index.js";
import type { AfterFailure } from "./settings.js";
import type { DrainFailure } from "./state.js";

type Plain =
  | "api-up"
  | "api-down"
  | "node-ready"
  | "node-not-ready"
  | "needs-reboot"
  | "needs-no-reboot"
  | "lock-released"
  | "lock-expired"
  | "cordoned"
  | "uncordoned"
  | "left-cordoned"
  | "drain-finished"
  | "degraded"
  | "reboot-ordered";

/** What the log of a run says about its Kubernetes cluster. The node is the host of the record. */
export type KubernetesFact =
  | { readonly kind: `kubernetes.${Plain}` }
  | { readonly kind: "kubernetes.lock-taken"; readonly pool: string }
  | {
      readonly kind: "kubernetes.drain-failed";
      readonly reason: DrainFailure | "deadline";
      readonly next: AfterFailure;
    }
  | {
      readonly kind: "kubernetes.drain-blocked";
      readonly pod: string;
      readonly cause: Blocker["cause"];
      readonly why: string;
      readonly help: string;
    }
  | { readonly kind: "kubernetes.pod"; readonly pod: string; readonly event: PodEvent }
  | { readonly kind: "kubernetes.pod-pending"; readonly pod: string; readonly why: string }
  | {
      readonly kind: "kubernetes.workload-down" | "kubernetes.workload-up";
      readonly workload: string;
    };

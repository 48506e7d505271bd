import type { Bytes, TimerEffect, TimerFired } from "../../kernel/index.js";
import type { DockerCommand } from "./docker-command.js";
import type { Image } from "./image.js";
import type { RealContainer } from "./launch.js";

/** Input of a host's container engines. */
export type ContainerStimulus =
  /**
   * systemd has started the docker daemon. `bip` is the subnet of its bridge, or "" if docker
   * chooses one.
   */
  | { readonly kind: "daemon-start"; readonly bip: string }
  /** A signal to the daemon. SIGTERM stops its containers first, SIGKILL leaves them running. */
  | { readonly kind: "daemon-signal"; readonly signal: string }
  /**
   * A process runs `docker …`. `args` does not include `docker`. With `ends`, the container that it
   * runs ends by itself even if its image says otherwise, because its unit waits for that.
   */
  | {
      readonly kind: "docker";
      readonly pid: number;
      readonly unit: string;
      readonly args: readonly string[];
      readonly ends?: true;
    }
  /** The same with a command that the host has read, because it is for a real container. */
  | {
      readonly kind: "command";
      readonly pid: number;
      readonly unit: string;
      readonly command: DockerCommand;
    }
  /** The process of a real container has ended. */
  | { readonly kind: "process-ended"; readonly id: number; readonly code: number }
  /** A process runs `rkt …`. `args` does not include `rkt`. */
  | {
      readonly kind: "rkt";
      readonly pid: number;
      readonly unit: string;
      readonly args: readonly string[];
      readonly ends?: true;
    }
  /** A signal to a `docker` or `rkt` process. */
  | { readonly kind: "signal"; readonly pid: number; readonly signal: string }
  /** The app of a `docker run`, `docker start -a` or `rkt run` process exits by itself. */
  | { readonly kind: "app-exit"; readonly pid: number; readonly code: number }
  /** The connection to docker's socket was refused. */
  | { readonly kind: "no-socket"; readonly pid: number }
  /** The registry's reply to `fetch-manifest`; null if it does not have the image. */
  | { readonly kind: "manifest"; readonly id: number; readonly image: Image | null }
  /** A fetch is complete, or its connection broke or was refused. */
  | { readonly kind: "fetched"; readonly id: number }
  | { readonly kind: "fetch-broken"; readonly id: number }
  | TimerFired;

/** For the process of a real container. `process-ended` reports its end, unless `end-process` has come first. */
export type ProcessEffect = { readonly container: RealContainer } & (
  | { readonly kind: "start-process" }
  | { readonly kind: "end-process" }
  | { readonly kind: "signal-process"; readonly signal: string }
);

/** Output of the container engines: requests to their world. */
export type ContainerEffect =
  /** A `docker` or `rkt` process ends. */
  | {
      readonly kind: "client-exit";
      readonly pid: number;
      readonly code: number | null;
      readonly signal: string | null;
    }
  /** A client finds no daemon. Answered by `no-socket`, or by starting the daemon. */
  | { readonly kind: "connect"; readonly pid: number }
  /** The daemon is ready for clients, or has ended. */
  | { readonly kind: "daemon-ready" }
  | { readonly kind: "daemon-exit"; readonly code: number | null; readonly signal: string | null }
  /** Answered by `manifest` or `fetch-broken`. */
  | { readonly kind: "fetch-manifest"; readonly id: number; readonly image: string }
  /** Answered by `fetched` or `fetch-broken`. */
  | { readonly kind: "fetch-layer"; readonly id: number; readonly bytes: Bytes }
  /** Cancels a fetch. */
  | { readonly kind: "cancel-fetch"; readonly id: number }
  | ProcessEffect
  | TimerEffect;

/** Facts of the container engines. `unit` is the unit whose process made the request. */
export type ContainerFact =
  | { readonly kind: "docker.up"; readonly bip: string }
  | { readonly kind: "docker.down"; readonly reason: "stopped" | "killed" }
  | {
      readonly kind: "container.started";
      readonly unit: string;
      readonly name: string;
      readonly image: string;
      readonly engine: "docker" | "podman" | "rkt";
    }
  | {
      readonly kind: "container.exited";
      readonly unit: string;
      readonly name: string;
      readonly code: number;
      readonly engine: "docker" | "podman" | "rkt";
    }
  /** The client has ended and its container keeps running, so no unit controls it any more. */
  | { readonly kind: "container.orphaned"; readonly unit: string; readonly name: string }
  /** The daemon refused a command. */
  | {
      readonly kind: "container.refused";
      readonly unit: string;
      readonly name: string;
      readonly reason: "name-in-use" | "port-in-use" | "running" | "no-such-container";
    }
  | {
      readonly kind: "image.pulled";
      readonly image: string;
      readonly bytes: Bytes;
      readonly engine: "docker" | "rkt";
    }
  | {
      readonly kind: "image.pull-failed";
      readonly image: string;
      readonly reason: "not-found" | "unreachable" | "daemon-gone";
      readonly engine: "docker" | "rkt";
    }
  /** A pull was cancelled because no client waits for it. What it had fetched is discarded. */
  | {
      readonly kind: "image.pull-cancelled";
      readonly image: string;
      readonly engine: "docker" | "rkt";
    };

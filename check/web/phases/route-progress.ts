import { randomUUID } from "node:crypto";
import { BroadcastChannel, type MessagePort, receiveMessageOnPort } from "node:worker_threads";
import { NO_TRIALS, type RouteProgress, type TrialsResult } from "../../../sim/runs/index.js";

/** Receives what the runs of routes tell on their way. A worker of a queue is another process, so its routes show only at its end. */
export class RouteWatcher {
  readonly channelName: string = `orrery: routes ${randomUUID()}`;
  readonly #channel = new BroadcastChannel(this.channelName);
  readonly #byPosition = new Map<number, RouteProgress>();

  /** @param onRoutes - gets all routes so far, and those that have just ended */
  constructor(
    private readonly onRoutes?: (
      all: readonly RouteProgress[],
      ended: readonly RouteProgress[],
    ) => void,
  ) {
    this.#channel.onmessage = (event) => this.#take((event as MessageEvent).data);
  }

  get #routes(): RouteProgress[] {
    return [...this.#byPosition.values()].sort((a, b) => a.row.position - b.row.position);
  }

  #take(routes: readonly RouteProgress[]): void {
    for (const route of routes) this.#byPosition.set(route.row.position, route);
    this.onRoutes?.(
      this.#routes,
      routes.filter(({ hasEnded }) => hasEnded),
    );
  }

  /** Takes the messages that are still under way. */
  close(): void {
    // Node's types lack that the function takes a channel too.
    const next = () => receiveMessageOnPort(this.#channel as unknown as MessagePort);
    for (let received = next(); received !== undefined; received = next())
      this.#take(received.message);
    this.#channel.close();
  }

  /** What an interrupted run had found out about its share of the routes; undefined if it was still recording. */
  resultOf(index: number, count: number): TrialsResult | undefined {
    const routes = this.#routes
      .map(({ row }) => row)
      .filter(({ position }) => position % count === index);
    if (routes.length === 0) return undefined;
    return {
      ...NO_TRIALS,
      routes,
      trials: routes.reduce((sum, { trials }) => sum + trials, 0),
    };
  }
}

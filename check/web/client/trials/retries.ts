/** Sends a request again after it has failed, as its client would. */
import { MINUTE, type Micros } from "../../../../core/kernel/index.js";
import { hasStatusBetween, isTimeout } from "../../../client/index.js";
import type { Driver, Execution, Sent } from "./driver.js";

/** Caches expire and workers retry, so a state may be wrong for so long. */
export const PATIENCE: Micros = 2 * MINUTE;

export const hasTimedOut = (sent: Sent | null): boolean => sent !== null && isTimeout(sent);

export class Retries {
  #latest: Sent | null = null;
  #count = 0;

  constructor(
    private readonly driver: Driver,
    private readonly execution: Execution,
    private readonly step: number,
  ) {}

  /** A retry without a reply may still take effect. Further ones would then rightly do so too, and no allowed state has that. */
  get #isOver(): boolean {
    return this.#latest?.isConfirmed === true || hasTimedOut(this.#latest);
  }

  /** Only the first retry is told in full. */
  async next(): Promise<void> {
    const { driver } = this;
    const { story } = driver;
    if (this.#isOver) return;
    if (story !== null) story.isMuted = this.#count > 0;
    this.#latest = await driver.send(this.execution, this.step);
    this.#count++;
    if (story !== null) story.isMuted = false;
    driver.logInAgainAfter(this.#latest);
  }

  /** @param acceptsRefusal - whether a reply with 4xx ends them too */
  async untilConfirmed(acceptsRefusal: boolean): Promise<void> {
    const { driver } = this;
    driver.story?.say("the client tries again");
    await driver.eventually(async () => {
      await this.next();
      const isRefused = this.#latest !== null && hasStatusBetween(this.#latest, 400, 499);
      return this.#isOver || (acceptsRefusal && isRefused);
    }, PATIENCE);
    if (this.#count > 1 && this.#latest !== null)
      driver.story?.say(
        `client got ${driver.client.quote(this.#latest, 60)} at retry ${this.#count}`,
      );
  }
}

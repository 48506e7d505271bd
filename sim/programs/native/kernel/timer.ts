import type { Kernel } from "./state.js";

/** The timer behind `setitimer`, `timer_create` and a timerfd. All times are monotonic ns. */
export class Timer {
  #setting: { deadline: number; readonly intervalNs: number } | null = null;

  /** @param expire - gets the number of intervals that have ended. It returns false if nobody has the timer any more */
  constructor(
    private readonly kernel: Kernel,
    private readonly expire: (count: number) => boolean,
  ) {}

  get intervalNs(): number {
    return this.#setting?.intervalNs ?? 0;
  }

  /** Zero only if it is disarmed. */
  get leftNs(): number {
    return this.#setting === null ? 0 : Math.max(this.#setting.deadline - this.kernel.now, 1_000);
  }

  /** Null disarms it. */
  set(deadline: number | null, intervalNs = 0): void {
    const setting = deadline === null ? null : { deadline, intervalNs };
    this.#setting = setting;
    if (setting === null) return;
    const fire = (): void => {
      const count =
        intervalNs === 0 ? 1 : 1 + Math.floor((this.kernel.now - setting.deadline) / intervalNs);
      const repeats = this.expire(count) && intervalNs > 0;
      this.set(repeats ? setting.deadline + count * intervalNs : null, intervalNs);
    };
    this.kernel.at(setting.deadline, () => this.#setting === setting, fire);
  }
}

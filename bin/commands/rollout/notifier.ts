import {
  endNotice,
  errorNotice,
  type Notice,
  postNotice,
} from "../../../adapters/twin/rollout/index.js";
import type { RolloutEnded } from "../../../core/operate/rollout/index.js";
import { printable } from "../../../core/view/index.js";
import { FlagError } from "../../flags/live.js";
import type { Ending } from "../../terminal/exit.js";

/** Posts to the webhook of `--apply`, if there is one: in order, and with one ending. */
export class Notifier {
  readonly #url: URL | undefined;
  #stage: "checking" | "running" | "ended" = "checking";
  #posts: Promise<void> = Promise.resolve();

  constructor(url: URL | undefined) {
    this.#url = url;
  }

  /** Runs the command, and posts the error with which it ends. */
  async around(version: string, work: () => Promise<Ending>): Promise<Ending> {
    try {
      return await work();
    } catch (error) {
      const isRefusal = error instanceof FlagError && this.#stage === "checking";
      const message = error instanceof Error ? error.message : String(error);
      if (this.#stage !== "ended")
        await this.post(errorNotice(isRefusal ? "refused" : "error", version, message));
      throw error;
    }
  }

  /** From now on hosts may have changed, so an error is no refusal. */
  begin(): void {
    this.#stage = "running";
  }

  end(ended: RolloutEnded): Promise<void> {
    this.#stage = "ended";
    return this.post(endNotice(ended));
  }

  /** A post that fails is passed to `warn`, and changes nothing else. */
  post(notice: Notice, warn: (problem: string) => void = console.error): Promise<void> {
    this.#posts = this.#posts.then(async () => {
      const problem = this.#url === undefined ? "" : await postNotice(this.#url, notice);
      if (problem !== "") warn(printable(problem));
    });
    return this.#posts;
  }
}

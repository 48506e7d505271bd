/** Work that takes several runs, one after the other, and reports each. It ends soon after its signal aborts. */
export type Job<Step> = (signal: AbortSignal | undefined) => AsyncIterable<Step>;

/**
 * Carries out jobs side by side, and yields their steps as if they had run in turn. So the number of lanes changes no result. Leaving
 * the loop aborts the jobs that have begun.
 *
 * @param lanes - how many jobs may run at present
 */
export async function* inOrder<Step>(
  jobs: readonly Job<Step>[],
  lanes: () => number,
  signal?: AbortSignal,
): AsyncGenerator<Step> {
  const stop = new AbortController();
  const abort = (): void => stop.abort(signal?.reason);
  signal?.addEventListener("abort", abort);
  if (signal?.aborted) abort();
  const begun: { readonly steps: Step[]; isOver: boolean; failure?: { error: unknown } }[] = [];
  let wake = (): void => {};
  const carryOut = async (job: Job<Step>): Promise<void> => {
    const state: (typeof begun)[number] = { steps: [], isOver: false };
    begun.push(state);
    try {
      // One lane has no run to abandon. And with a signal, a run in the caller's thread would pause for those of other checks.
      for await (const step of job(lanes() > 1 ? stop.signal : signal)) {
        state.steps.push(step);
        wake();
        // The reader may have had enough, and a run that has begun would keep its thread busy.
        await new Promise(setImmediate);
        if (stop.signal.aborted) break;
      }
    } catch (error) {
      state.failure = { error };
    }
    state.isOver = true;
    wake();
  };
  try {
    for (let at = 0; at < jobs.length && !stop.signal.aborted;) {
      const state = begun[at];
      const running = begun.filter(({ isOver }) => !isOver).length;
      const next = jobs[begun.length];
      if (state !== undefined && state.steps.length > 0) yield* state.steps.splice(0);
      else if (state?.failure !== undefined) throw state.failure.error;
      else if (state?.isOver) at++;
      else if (next !== undefined && running < Math.max(1, lanes())) void carryOut(next);
      else
        await new Promise<void>((resume) => {
          wake = resume;
        });
    }
  } finally {
    signal?.removeEventListener("abort", abort);
    stop.abort();
  }
}

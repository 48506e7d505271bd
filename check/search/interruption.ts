/** Undefined if an interruption has ended the work. The caller goes on with what it knows, and the seeds then end the check. */
export const unlessAborted = <T>(
  work: Promise<T>,
  { signal }: { readonly signal?: AbortSignal | undefined },
): Promise<T | undefined> =>
  work.catch((error) => (signal?.aborted ? undefined : Promise.reject(error)));

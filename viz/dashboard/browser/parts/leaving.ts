import { useEffect, useEffectEvent } from "react";

/**
 * While a form has entries, holds back each move through the browser's history, and gives `ask` the way to make it after all. For
 * a reload or another site, only the browser may ask. It also lets a second Back pass, unless the user has acted in between.
 */
export function useAskBeforeLeaving(hasEntries: boolean, ask: (leave: () => void) => void): void {
  const onNavigate = useEffectEvent((event: NavigateEvent, stop: () => void) => {
    if (event.navigationType !== "traverse" || !event.cancelable) return;
    event.preventDefault();
    const { key } = event.destination;
    ask(() => {
      stop();
      navigation.traverseTo(key);
    });
  });
  useEffect(() => {
    if (!hasEntries) return;
    const listening = new AbortController();
    const stop = (): void => listening.abort();
    const { signal } = listening;
    addEventListener("beforeunload", (event) => event.preventDefault(), { signal });
    globalThis.navigation?.addEventListener("navigate", (event) => onNavigate(event, stop), {
      signal,
    });
    return stop;
  }, [hasEntries]);
}

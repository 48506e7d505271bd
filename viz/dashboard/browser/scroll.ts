/** These show that the reader has taken over. */
const OWN_MOVES = ["wheel", "touchstart", "keydown", "pointerdown"] as const;

/** Returns the name of the present entry of the browser's history. A new entry gets one. */
function entryName(): string {
  if (typeof history.state !== "string") history.replaceState(String(Math.random()), "");
  return history.state;
}

/**
 * Starts each new address at its top, and returns to the old place after Back or Forward. The browser cannot, because a screen
 * is short until the server has answered. Call it before the page is drawn, so that it hears of a new address first.
 */
export function keepScroll(): void {
  history.scrollRestoration = "manual";
  const places = new Map<string, number>();
  let shown = entryName();
  /** Null once the page was long enough, or the reader has moved. */
  let wanted: number | null = null;
  const restore = (): void => {
    if (wanted === null) return;
    scrollTo(0, wanted);
    if (Math.abs(scrollY - wanted) < 1) wanted = null;
  };
  addEventListener("hashchange", () => {
    if (entryName() === shown) return;
    places.set(shown, wanted ?? scrollY);
    shown = entryName();
    const place = places.get(shown) ?? 0;
    wanted = null;
    // Until the next frame the last screen is there, whose length says nothing.
    requestAnimationFrame(() => {
      wanted = place;
      restore();
    });
  });
  new ResizeObserver(restore).observe(document.body);
  for (const move of OWN_MOVES) addEventListener(move, () => (wanted = null), { passive: true });
}

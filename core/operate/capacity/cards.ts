/** A whole GPU, in thousandths. */
export const CARD = 1_000;

/** What is left of each GPU of a host that pods can share. A pod uses a part of one GPU, or several whole ones. */
export type Cards = number[];

/** Whether the GPUs have room for a request. */
export function cardsFit(cards: Readonly<Cards>, request: number): boolean {
  if (request <= 0) return true;
  const [size, count] = parts(request);
  let found = 0;
  for (const left of cards) if (left >= size) found++;
  return found >= count;
}

/** Takes a request from the GPUs and returns their numbers. `card` is the one for a part. Takes less if there is no room. */
export function takeCards(cards: Cards, request: number, card: number): number[] {
  const [size, count] = parts(request);
  if (request <= 0) return [];
  if (size < CARD) {
    if (card < 0) return [];
    cards[card] = (cards[card] ?? 0) - size;
    return [card];
  }
  const taken: number[] = [];
  for (let i = 0; i < cards.length && taken.length < count; i++) {
    const left = cards[i] ?? 0;
    if (left < size) continue;
    cards[i] = left - size;
    taken.push(i);
  }
  return taken;
}

export function returnCards(cards: Cards, request: number, taken: readonly number[]): void {
  const [size] = parts(request);
  for (const card of taken) cards[card] = (cards[card] ?? 0) + size;
}

/** The GPU with the least left that has room for a part; -1 if none has. */
export function tightestCard(cards: Readonly<Cards>, part: number): number {
  let best = -1;
  for (let i = 0; i < cards.length; i++) {
    const left = cards[i] ?? 0;
    if (left >= part && (best < 0 || left < (cards[best] ?? 0))) best = i;
  }
  return best;
}

/** How much of how many GPUs a request needs. */
export function parts(request: number): readonly [size: number, count: number] {
  return request < CARD ? [request, 1] : [CARD, Math.ceil(request / CARD)];
}

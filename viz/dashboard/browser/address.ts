import { useSyncExternalStore } from "react";
import { flushSync } from "react-dom";

export type ScreenName =
  | ""
  | "rollouts"
  | "rollout"
  | "hosts"
  | "host"
  | "groups"
  | "group"
  | "releases"
  | "release"
  | "refused"
  | "reboots"
  | "activity"
  | "cluster";

export type Query = Readonly<Record<string, string | number | undefined>>;

/** `?a=1&b=2`, without the empty values. */
export function queryText(query: Query): string {
  const given = Object.entries(query).filter(([, value]) => (value ?? "") !== "");
  const text = String(new URLSearchParams(given.map(([name, value]) => [name, String(value)])));
  return text === "" ? "" : `?${text}`;
}

/** The address of a screen. It is a fragment, so that the page also works below any path of a proxy. */
export function addressOf(screen: ScreenName, query: Query = {}): string {
  return `#/${screen}${queryText(query)}`;
}

/** Turns the query of the screen `hosts` into that of its routes. */
export function hostFilterOf({ app, group, ...conditions }: Query): Query {
  return { appId: app, groupId: group, ...conditions };
}

export function go(address: string): void {
  location.hash = address;
  // The browser's own event comes later, and keys that are typed until then would be lost.
  flushSync(() => dispatchEvent(new Event("hashchange")));
}

interface Address {
  readonly screen: string;
  readonly query: Readonly<Record<string, string>>;
  /** Changes a filter, without an entry in the browser's history. */
  amend(changed: Query): void;
}

function subscribe(notify: () => void): () => void {
  addEventListener("hashchange", notify);
  return () => removeEventListener("hashchange", notify);
}

export function useAddress(): Address {
  const hash = useSyncExternalStore(subscribe, () => location.hash);
  const [, screen = "", rest] = /^#?\/?([^?]*)(.*)/.exec(hash) ?? [];
  const query = Object.fromEntries(new URLSearchParams(rest));
  const amend = (changed: Query) => {
    history.replaceState(history.state, "", `#/${screen}${queryText({ ...query, ...changed })}`);
    dispatchEvent(new Event("hashchange"));
  };
  return { screen, query, amend };
}

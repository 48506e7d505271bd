import {
  isFull,
  nodeNameOf,
  type ServerState,
  type Stray,
} from "../operate/update-server/index.js";
import type { Moment } from "./moment.js";
import type { StrayView } from "./overview.js";

type Told = readonly [sentence: string, advice: string];

const quoted = (text: string): string => JSON.stringify(text);

const REASONS: Readonly<
  Record<NonNullable<Stray["reason"]>, (stray: Stray, state: ServerState) => Told>
> = {
  "reboot-group": ({ track }) => [
    `There is no reboot group ${quoted(track)}`,
    "Add it, or correct identity.group on the hosts. Until then, Zincati neither checks for updates nor reboots.",
  ],
  "no-slot": ({ track, detail }) => [
    `Hosts of the reboot group ${quoted(track)} may not reboot, because ${detail}`,
    "The hosts ask again by themselves. If that lasts, look at the holders and the health gates.",
  ],
  full: (_, { settings }) => [
    `The service has its limit of ${settings.hostsMax} hosts`,
    "Forget hosts that are gone, or raise --max-hosts.",
  ],
  "bad-version": ({ track }) => [
    `Hosts of the track ${quoted(track)} send no valid version`,
    "Check the version that their OS or client reports. It needs a form such as 4152.2.0.",
  ],
  "no-id": ({ track }) => [
    `Hosts of the track ${quoted(track)} send no machine id`,
    "Give each of them an id of its own in /etc/machine-id.",
  ],
};

function withoutGroup({ appId, track, arch }: Stray, { apps }: ServerState): Told {
  const app = apps.get(appId)?.spec.name;
  if (app === undefined)
    return [
      `There is no application ${quoted(appId)}`,
      "Add it, or correct the id that the hosts send.",
    ];
  if (track === "") return [`Hosts of ${app} name no track`, "Set GROUP on the hosts."];
  return [
    `No group of ${app} has the track ${quoted(track)} and a channel for ${arch}`,
    "Add such a group, or correct the track on the hosts.",
  ];
}

const WAITS_SHOWN = 100;

/** The hosts of a reboot group that wait, and get their updates elsewhere. */
function waitsIn({ state, epoch }: Moment, name: string): NonNullable<StrayView["waits"]> {
  const apps = [...state.apps.values()];
  return [...(state.rebootWatch?.waits ?? [])]
    .filter(([host, { group }]) => group === name && !apps.some(({ hosts }) => hosts.has(host)))
    .slice(0, WAITS_SHOWN)
    .map(([host, { reason, since }]) => ({
      host,
      node: nodeNameOf(state, host),
      reason,
      since: epoch + since,
    }));
}

/** Returns the requests that were refused, the latest first, without the hosts that have been accepted since. */
export function strayViews(moment: Moment): StrayView[] {
  const { state, epoch } = moment;
  return [...state.strays.values()].reverse().flatMap(({ others = [], ...stray }) => {
    const { reason, appId } = stray;
    const known = state.apps.get(appId)?.hosts;
    const hosts = [stray, ...others]
      .filter(({ host, at }) => (known?.get(host)?.heardAt ?? at) <= at)
      .map(({ host }) => host);
    if (hosts.length === 0 || (reason === "full" && !isFull(state))) return [];
    const waits = reason === "no-slot" ? waitsIn(moment, stray.track) : [];
    if (waits.some((wait) => wait.reason !== stray.detail))
      stray.detail = "of the reasons listed for each";
    const [sentence, advice] = (reason === undefined ? withoutGroup : REASONS[reason])(
      stray,
      state,
    );
    return {
      ...stray,
      at: epoch + stray.at,
      hosts,
      sentence,
      advice,
      ...(waits.length > 0 && { waits }),
    };
  });
}

import type { ServiceState } from "./state.js";

/**
 * Returns the part of a state that decides how the service goes on, for its hash. Counts are derived from the rest, and some
 * times matter only to rules that a service may not have.
 */
export function stateForHash(state: ServiceState): unknown {
  const { applications, ...rest } = state;
  return {
    ...rest,
    applications: new Map(
      [...applications].map(([appId, { channels, dialect, groups, ...app }]) => {
        const isStaged =
          [...groups.values()].some(({ policy }) => policy.waves ?? policy.throttle) ||
          [...channels.values()].some(({ follows }) => follows !== null);
        const stage = <T>(item: T): T | undefined => (isStaged ? item : undefined);
        return [
          appId,
          {
            ...app,
            dialect: dialect === "flatcar" ? undefined : dialect,
            channels: new Map(
              [...channels].map(([id, { follows, promotionAt, since, ...channel }]) => [
                id,
                { ...channel, ...stage({ follows, promotionAt, since }) },
              ]),
            ),
            groups: new Map(
              [...groups].map(([id, { counts, resumedAt, started, trials, ...group }]) => [
                id,
                {
                  ...group,
                  resumedAt: stage(resumedAt),
                  started: started.size > 0 ? started : undefined,
                  trials: group.policy.halt === undefined ? undefined : trials,
                },
              ]),
            ),
          },
        ];
      }),
    ),
  };
}

/**
 * The behaviour of fleet. `faithful` is fleet 1.0 with its bugs. `documented` follows fleet's
 * documentation where that differs. `fixed` removes the bugs. Each difference is one of
 * `FleetFixes`.
 */
export type FleetProfile = "faithful" | "documented" | "fixed";

/**
 * The differences from fleet 1.0. `documented` has the first group; `fixed` has all except
 * `fullMachineId`.
 */
export interface FleetFixes {
  /** `MachineID` must be the full ID. The first eight characters are not accepted. */
  readonly fullMachineId: boolean;
  /** `MachineOf` and `Replaces` are split at blanks, and empty values are ignored. */
  readonly valuesPart: boolean;
  /** An inactive global unit takes no room and conflicts with nothing. */
  readonly inactiveIsNowhere: boolean;
  /** The replaced unit moves, never the replacing one, and only to a machine that can run it. */
  readonly replacedMoves: boolean;
  /** A unit with a missing or invalid target state is left alone: neither placed nor stopped. */
  readonly statesAreKnown: boolean;

  /**
   * An agent stops its units before its presence can expire. systemd stops the units of a killed
   * fleetd.
   */
  readonly fences: boolean;
  /**
   * An agent whose machine record is missing leaves its units alone, and an engine waits for half a
   * TTL.
   */
  readonly missingIsNotGone: boolean;
  /** etcd is always the registry, even with `enable_grpc`. */
  readonly registryIsEtcds: boolean;
  /** Registry reads use quorum, so that no member returns stale data. */
  readonly readsThroughLog: boolean;
  /**
   * Presence is only written over records of the same host, so a second host with the same ID stays
   * out.
   */
  readonly presenceIsOwn: boolean;
  /** A lease renewal without a reply doesn't end the lead. The holder is read first. */
  readonly leaseLasts: boolean;
  /**
   * A presence write may take a third of the TTL instead of one second. It is sent again in the
   * meantime, because a reply may be lost.
   */
  readonly patientBeats: boolean;
  /** Watches continue where they stopped, without a pause. */
  readonly watchesMissNothing: boolean;
  /**
   * An agent reads the registry after a change and once a minute, not every five seconds. A
   * following engine reads every third time.
   */
  readonly readsOnNews: boolean;
  /** The schedule is read without the states of all units, which no pass uses. */
  readonly skipsStates: boolean;
  /** Heartbeats are renewed with `refresh`, which etcd doesn't report to watches. */
  readonly quietHeartbeats: boolean;
  /** A failed task doesn't prevent later ones, and templates are not scheduled. */
  readonly tasksGoOn: boolean;
  /** An agent deletes only its own machine's heartbeats and unit states. */
  readonly clearsOnlyOwn: boolean;
  /**
   * A unit isn't placed while another machine still reports it. An agent writes the reports of a
   * unit one at a time, and a purge waits for the writes that are under way.
   */
  readonly oneCopy: boolean;
  /**
   * A unit that ended by itself starts again only when requested, not when it moves or fleetd
   * restarts.
   */
  readonly endsOnce: boolean;
  /** A unit whose file is missing in the registry continues where the file is cached. */
  readonly keepsKnownFiles: boolean;
  /**
   * An engine processes jobs and global units in order of their names in every pass, as agents do.
   */
  readonly visitsByName: boolean;
  /** On SIGHUP the running server reads its configuration again, without a second server. */
  readonly reloadsInPlace: boolean;
  /** Unused unit files are removed. */
  readonly collectsGarbage: boolean;
  /** When nothing else is to be done, units move to machines that have at least two fewer. */
  readonly rebalances: boolean;
}

/** The differences of the profile `documented`. */
export const AS_DOCUMENTED = {
  fullMachineId: true,
  valuesPart: true,
  inactiveIsNowhere: true,
  replacedMoves: true,
  statesAreKnown: true,
};

/** fleet 1.0 without differences. */
export const FAITHFUL: FleetFixes = {
  fullMachineId: false,
  valuesPart: false,
  inactiveIsNowhere: false,
  replacedMoves: false,
  statesAreKnown: false,
  fences: false,
  missingIsNotGone: false,
  registryIsEtcds: false,
  readsThroughLog: false,
  presenceIsOwn: false,
  leaseLasts: false,
  patientBeats: false,
  watchesMissNothing: false,
  readsOnNews: false,
  skipsStates: false,
  quietHeartbeats: false,
  tasksGoOn: false,
  clearsOnlyOwn: false,
  oneCopy: false,
  endsOnce: false,
  keepsKnownFiles: false,
  visitsByName: false,
  reloadsInPlace: false,
  collectsGarbage: false,
  rebalances: false,
};

/** All differences of the profile `fixed`. */
export const FIXED: FleetFixes = {
  ...AS_DOCUMENTED,
  // For years operators were told that the short ID works, and many use it.
  fullMachineId: false,
  fences: true,
  missingIsNotGone: true,
  registryIsEtcds: true,
  readsThroughLog: true,
  presenceIsOwn: true,
  leaseLasts: true,
  patientBeats: true,
  watchesMissNothing: true,
  readsOnNews: true,
  skipsStates: true,
  quietHeartbeats: true,
  tasksGoOn: true,
  clearsOnlyOwn: true,
  oneCopy: true,
  endsOnce: true,
  keepsKnownFiles: true,
  visitsByName: true,
  reloadsInPlace: true,
  collectsGarbage: true,
  rebalances: true,
};

/** The differences of each profile. */
export const FLEET_FIXES: Readonly<Record<FleetProfile, FleetFixes>> = {
  faithful: FAITHFUL,
  documented: { ...FAITHFUL, ...AS_DOCUMENTED },
  fixed: FIXED,
};

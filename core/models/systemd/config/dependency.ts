/** The kinds of dependencies between units, each with its inverse. */
export const DEPENDENCIES = {
  requires: "requiredBy",
  requisite: "requisiteOf",
  wants: "wantedBy",
  bindsTo: "boundBy",
  partOf: "consistsOf",
  upholds: "upheldBy",
  conflicts: "conflictedBy",
  before: "after",
  onFailure: "onFailureOf",
  onSuccess: "onSuccessOf",
  triggers: "triggeredBy",
  propagatesReloadTo: "reloadPropagatedFrom",
  propagatesStopTo: "stopPropagatedFrom",
  requiredBy: "requires",
  requisiteOf: "requisite",
  wantedBy: "wants",
  boundBy: "bindsTo",
  consistsOf: "partOf",
  upheldBy: "upholds",
  conflictedBy: "conflicts",
  after: "before",
  onFailureOf: "onFailure",
  onSuccessOf: "onSuccess",
  triggeredBy: "triggers",
  reloadPropagatedFrom: "propagatesReloadTo",
  stopPropagatedFrom: "propagatesStopTo",
} as const;

/** A kind of dependency, named after its setting. */
export type Dependency = keyof typeof DEPENDENCIES;

/**
 * What each kind of dependency does (core/unit-dependency-atom.c): each effect with the
 * dependencies that have it, seen from the unit that declares them.
 */
export const EFFECTS = {
  /** Starting the unit starts these too, and fails if they cannot be started. */
  pullInStart: ["requires", "bindsTo"],
  /** Starting the unit starts these too; their failure is ignored. */
  pullInStartIgnored: ["wants", "upholds"],
  /** Starting the unit fails unless these are already active. */
  pullInVerify: ["requisite"],
  /** Starting the unit stops these, and fails if they cannot be stopped. */
  pullInStop: ["conflicts"],
  /** Starting the unit stops these; a failure to stop them is ignored. */
  pullInStopIgnored: ["conflictedBy"],
  /** When the unit becomes active without a job, these are started and replace queued jobs. */
  retroactiveStartReplace: ["requires", "bindsTo", "upholds"],
  /** As above, but only if no conflicting job is queued. */
  retroactiveStartFail: ["wants"],
  /** When the unit becomes active without a job, these are stopped. */
  retroactiveStopOnStart: ["conflicts", "conflictedBy"],
  /** When the unit becomes inactive without a job, these are stopped. */
  retroactiveStopOnStop: ["boundBy", "propagatesStopTo"],
  /** Stopping the unit stops these. */
  propagateStop: ["requiredBy", "requisiteOf", "boundBy", "consistsOf", "propagatesStopTo"],
  /** Restarting the unit restarts those of these that are active. */
  propagateRestart: ["requiredBy", "requisiteOf", "boundBy", "consistsOf"],
  /** When a start of the unit fails, starts of these fail. */
  propagateStartFailure: ["requiredBy", "requisiteOf", "boundBy"],
  /** When a stop of the unit fails, starts of these fail. */
  propagateStopFailure: ["conflictedBy"],
  /** When a start leaves the unit inactive, starts of these fail. */
  propagateInactiveStart: ["requisiteOf"],
  /** StopWhenUnneeded= keeps the unit while one of these is active. */
  pinsUnneeded: ["requiredBy", "requisiteOf", "wantedBy", "boundBy", "upheldBy"],
  /** When the unit becomes inactive, these may have become unneeded. */
  checksUnneeded: ["requires", "requisite", "wants", "bindsTo", "upholds"],
  /** The unit is restarted for as long as one of these is active. */
  startSteadily: ["upheldBy"],
  /** When the unit becomes active, these are started if they are not active. */
  checksUpheld: ["upholds"],
  /** The unit is stopped when one of these is inactive. */
  cannotBeActiveWithout: ["bindsTo"],
  /** When the unit becomes inactive, these are stopped. */
  checksBound: ["boundBy"],
  /** A target with one of these dependencies is ordered after the unit. */
  defaultTarget: ["requiredBy", "requisiteOf", "wantedBy", "boundBy", "upheldBy"],
} as const satisfies Readonly<Record<string, readonly Dependency[]>>;

/** An effect of a dependency; see `EFFECTS`. */
export type Effect = keyof typeof EFFECTS;

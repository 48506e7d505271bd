/**
 * How a release behaves where releases differ. Each field is one difference that a client can see, named
 * after the bug or the change, and true if the release has it. A member reads these fields and never the
 * version number.
 */
export interface EtcdProfile {
  readonly line: "3.4" | "3.6";
  /** --pre-vote, unless it is set: on since 3.5. */
  readonly preVote: boolean;
  /** A leader that is stopped does not hand over, as before 3.1. No profile has it, so it is set as a quirk. */
  readonly stopsWithoutHandover?: boolean;
  /** The puts of a transaction are checked before its ranges, whatever their order. */
  readonly checksPutsFirst: boolean;
  /**
   * Members that don't reply to the client skip the range operations of a transaction, except nested ones. If
   * a range asks for an invalid revision, these members still apply the rest, so the stores of the members
   * differ (#18667).
   */
  readonly stripsRanges: boolean;
  /**
   * A compaction at the revision of a deletion keeps the tombstone, so that watches from this revision
   * receive it (#19179).
   */
  readonly keepsTombstone: boolean;
  /** Compactions store the hash that they compute, and HashKV returns it. */
  readonly compactionHashes: boolean;
  /** HashKV also works at the revision of the last compaction. */
  readonly hashesCompacted: boolean;
  /** HashKV returns the revision of its hash. */
  readonly tellsHashRevision: boolean;
  /** Auth: nested transactions, and prev_kv and lease of puts in a transaction, are not checked (#21681). */
  readonly nestedTxnUnchecked: boolean;
  /**
   * Auth: read permission for one key is enough to watch everything from that key on (GHSA-xg4h-6gfc-h4m8).
   */
  readonly openWatchCheckedAsKey: boolean;
  /**
   * After an alarm is raised, permissions and quota are not checked until it is disarmed or the member
   * restarts.
   */
  readonly alarmDropsChecks: boolean;
  /** Auth: an invalid token is refused even while auth is disabled. */
  readonly judgesTokensWhileOff: boolean;
  /** Auth: the token may be given as `Bearer TOKEN`. */
  readonly bearerTokens: boolean;
  /** Auth: status, alarms, members and leases need a login, and a leadership transfer needs the root role. */
  readonly loginForAll: boolean;
  /** Auth: renewing, listing and reading a lease needs permission for its keys. */
  readonly leasesChecked: boolean;
  /** Auth: the Maintenance service returns internal error texts with code Unknown. */
  readonly rawMaintenanceErrors: boolean;
  /** Auth: has the AuthStatus call, which needs the root role. */
  readonly authStatus: boolean;
  /** Auth: a permission whose range ends before it begins is refused. */
  readonly checksPermissionRange: boolean;
  /** Auth: the role root lists its permission. */
  readonly showsRootPermission: boolean;
  /** Auth: passwords are hashed before they are proposed, which fails for more than 72 bytes. */
  readonly hashesBeforeLog: boolean;
  /** Auth: the number in a token is the index of the entry before its own. */
  readonly tokenOfEntryBefore: boolean;
  /** Nested transactions don't count against the quota. */
  readonly nestedTxnFree: boolean;
  /** Responses about alarms have no header. */
  readonly alarmHeaderless: boolean;
  /** Alarms of type NONE are stored like any other. */
  readonly keepsAlarmNone: boolean;
  /** Adding a member needs connections to all voters, not just to a quorum. */
  readonly addNeedsAllVoters: boolean;
  /** Updating the peer URLs of a learner makes it a voter, except for raft (#21736). */
  readonly updateUnmakesLearner: boolean;
  /** Promoting an unknown member fails before anything is proposed. */
  readonly promoteChecksMember: boolean;
  /** The member list can be read linearizably. */
  readonly memberListLinearizable: boolean;
  /** A learner refuses requests with code Unavailable. */
  readonly learnerUnavailable: boolean;
  /** Has the Downgrade call. */
  readonly downgrade: boolean;
  /** A request that found no leader in time fails with code Unknown, as in the gRPC version of that time. */
  readonly contextErrorsUnknown: boolean;
  /** Watch: the reply to a progress request may arrive before pending changes (#15220). */
  readonly watchProgressOvertakes: boolean;
  /** Watch: after a snapshot a watch receives some changes twice (#15271). */
  readonly watchReplaysAfterRestore: boolean;
  /**
   * Watch: a watch behind a compaction whose client does not read loses changes without an error (#17529).
   */
  readonly watchLosesEventsIfCompacted: boolean;
  /**
   * Watch: a watch from a future revision gets progress notifications and earlier changes too soon (#20221).
   */
  readonly watchForgetsFutureStart: boolean;
  /** Watch: a negative start revision is accepted. */
  readonly watchTakesNegativeRevision: boolean;
  /**
   * Lease: a leader that has lost the lead during a slow disk write still renews and revokes leases (#17425,
   * #17465).
   */
  readonly leasesKeptByOldLeader: boolean;
  /**
   * Lease: a renewal that waited for its checkpoint succeeds even if the lease was revoked meanwhile
   * (#20615).
   */
  readonly leaseRenewedOnceRevoked: boolean;
  /** Lease: a leader reports leases as endless until its lessor is primary. */
  readonly leaseEndlessBeforePromotion: boolean;
}

const PROFILES = {
  /** 3.4.23, which Debian 12 ships. */
  "3.4": {
    line: "3.4",
    preVote: false,
    checksPutsFirst: true,
    stripsRanges: true,
    keepsTombstone: false,
    compactionHashes: false,
    hashesCompacted: false,
    tellsHashRevision: false,
    nestedTxnUnchecked: true,
    openWatchCheckedAsKey: true,
    alarmDropsChecks: true,
    judgesTokensWhileOff: true,
    bearerTokens: false,
    loginForAll: false,
    leasesChecked: false,
    rawMaintenanceErrors: true,
    authStatus: false,
    checksPermissionRange: false,
    showsRootPermission: false,
    hashesBeforeLog: false,
    tokenOfEntryBefore: false,
    nestedTxnFree: true,
    alarmHeaderless: true,
    keepsAlarmNone: true,
    addNeedsAllVoters: true,
    updateUnmakesLearner: true,
    promoteChecksMember: false,
    memberListLinearizable: false,
    learnerUnavailable: true,
    downgrade: false,
    contextErrorsUnknown: true,
    watchProgressOvertakes: true,
    watchReplaysAfterRestore: true,
    watchLosesEventsIfCompacted: true,
    watchForgetsFutureStart: true,
    watchTakesNegativeRevision: true,
    leasesKeptByOldLeader: true,
    leaseRenewedOnceRevoked: true,
    leaseEndlessBeforePromotion: true,
  },
  /** 3.6.16. */
  "3.6": {
    line: "3.6",
    preVote: true,
    checksPutsFirst: false,
    stripsRanges: true,
    keepsTombstone: true,
    compactionHashes: true,
    hashesCompacted: true,
    tellsHashRevision: true,
    nestedTxnUnchecked: false,
    openWatchCheckedAsKey: false,
    alarmDropsChecks: false,
    judgesTokensWhileOff: false,
    bearerTokens: true,
    loginForAll: true,
    leasesChecked: true,
    rawMaintenanceErrors: false,
    authStatus: true,
    checksPermissionRange: true,
    showsRootPermission: true,
    hashesBeforeLog: true,
    tokenOfEntryBefore: true,
    nestedTxnFree: false,
    alarmHeaderless: false,
    keepsAlarmNone: false,
    addNeedsAllVoters: false,
    updateUnmakesLearner: false,
    promoteChecksMember: true,
    memberListLinearizable: true,
    learnerUnavailable: false,
    downgrade: true,
    contextErrorsUnknown: false,
    watchProgressOvertakes: false,
    watchReplaysAfterRestore: false,
    watchLosesEventsIfCompacted: false,
    watchForgetsFutureStart: false,
    watchTakesNegativeRevision: false,
    leasesKeptByOldLeader: false,
    leaseRenewedOnceRevoked: false,
    leaseEndlessBeforePromotion: false,
  },
} as const satisfies Record<EtcdProfile["line"], EtcdProfile>;

/** The profile of a version such as `3.4.23`: 3.4 for all releases before 3.5, and 3.6 for the others. */
export function profileOf(version: string): EtcdProfile {
  const [major = 3, minor = 4] = version.split(".").map(Number);
  return major < 3 || (major === 3 && minor < 5) ? PROFILES["3.4"] : PROFILES["3.6"];
}

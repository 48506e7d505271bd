/** See credentials(7) and capabilities(7). Linux has them for each thread, but every libc and Go keep those equal. */
import { S } from "../abi/index.js";

/** The user and group of a line that is no container. It is not root, because PostgreSQL and others refuse that. */
export const UID = 1000;

export const CAP = {
  CHOWN: 0,
  DAC_OVERRIDE: 1,
  FOWNER: 3,
  SETGID: 6,
  SETUID: 7,
  SETPCAP: 8,
  LAST: 40,
} as const;
const DOCKERS_CAPABILITIES = 0xa80425fb | 0;

export interface Ids {
  readonly real: number;
  readonly effective: number;
  readonly saved: number;
}

export interface Credentials {
  readonly uid: Ids;
  readonly gid: Ids;
  readonly groups: readonly number[];
  /** Sets of capabilities. Docker grants none beyond the first 32. */
  readonly permitted: number;
  readonly effective: number;
  readonly inheritable: number;
  readonly bounding: number;
  /** PR_SET_KEEPCAPS and PR_SET_NO_NEW_PRIVS. */
  readonly keepsCapabilities: boolean;
  readonly gainsNothing: boolean;
}

export const sameIds = (id: number): Ids => ({ real: id, effective: id, saved: id });

export function credentialsOf(
  uid: number,
  gid: number,
  groups: readonly number[] = [],
): Credentials {
  const permitted = uid === 0 ? DOCKERS_CAPABILITIES : 0;
  return {
    uid: sameIds(uid),
    gid: sameIds(gid),
    groups,
    permitted,
    effective: permitted,
    inheritable: 0,
    bounding: DOCKERS_CAPABILITIES,
    keepsCapabilities: false,
    gainsNothing: false,
  };
}

export const isCapable = ({ effective }: Credentials, capability: number): boolean =>
  (effective & (1 << capability)) !== 0;

export const isInGroup = ({ gid, groups }: Credentials, group: number): boolean =>
  gid.effective === group || groups.includes(group);

/** As Linux's `cap_emulate_setxuid`. */
export function withUser(old: Credentials, uid: Ids): Credentials {
  const hasRoot = (ids: Ids): boolean => Object.values(ids).includes(0);
  const permitted = hasRoot(old.uid) && !hasRoot(uid) && !old.keepsCapabilities ? 0 : old.permitted;
  const [wasRoot, isRoot] = [old.uid.effective === 0, uid.effective === 0];
  if (wasRoot === isRoot) return { ...old, uid, permitted, effective: old.effective & permitted };
  return { ...old, uid, permitted, effective: isRoot ? permitted : 0 };
}

/** As Linux's `bprm_fill_uid` and `cap_bprm_creds_from_file`, for a file without capabilities. */
export function afterExec(
  old: Credentials,
  mode: number,
  owner: { uid: number; gid: number },
): Credentials {
  const next = (kind: "uid" | "gid", bit: number): Ids => ({
    ...sameIds(mode & bit && !old.gainsNothing ? owner[kind] : old[kind].effective),
    real: old[kind].real,
  });
  const [uid, gid] = [next("uid", S.ISUID), next("gid", S.ISGID)];
  const permitted = uid.real === 0 || uid.effective === 0 ? old.bounding | old.inheritable : 0;
  return {
    ...old,
    uid,
    gid,
    permitted,
    effective: uid.effective === 0 ? permitted : 0,
    keepsCapabilities: false,
  };
}

import type { Program } from "../program.js";
import { ANY_PROGRAM } from "./any.js";
import { ETCD } from "./etcd/index.js";
import { FLEETD } from "./fleet.js";
import { KERNEL } from "./kernel.js";
import { KUBELET } from "./kubernetes.js";
import { KURED, LOCKSMITHD } from "./reboot-locks.js";
import { JOURNALD, LOGIND, SYSTEMD } from "./systemd.js";
import { OSTREE, RAUC, UPDATE_ENGINE, ZINCATI } from "./updaters.js";

/** The programs whose messages Orrery knows. If several have the tag of an entry, the first with a matching row decides. */
export const PROGRAMS: readonly Program[] = [
  SYSTEMD,
  LOGIND,
  JOURNALD,
  KERNEL,
  UPDATE_ENGINE,
  LOCKSMITHD,
  ZINCATI,
  OSTREE,
  RAUC,
  ETCD,
  KURED,
  FLEETD,
  KUBELET,
  // It has all tags, and so comes last.
  ANY_PROGRAM,
];

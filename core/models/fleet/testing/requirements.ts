import type { Requirements } from "../unit/index.js";

/** The requirements of a unit without [X-Fleet] options. */
export const NOTHING: Requirements = {
  requiredTarget: null,
  metadata: [],
  peers: [],
  conflicts: [],
  replaces: [],
  global: false,
};

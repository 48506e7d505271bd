/** The part of fleetd that waits for the reply to a call. */
export type CallOwner =
  | "start"
  | "register"
  | "register-create"
  | "reload"
  | "beat"
  | "beat-create"
  | "heartbeat"
  | "agent"
  | "engine"
  | "generate"
  | "publish"
  | "watch"
  | "purge"
  | "api"
  | "rpc-change"
  | "rpc-server"
  | "connector";

/** The timers of fleetd. */
export type TimerName =
  | "register"
  | "reload"
  | "beat"
  | "beat-retry"
  | "beat-limit"
  | "fence"
  | "heartbeat"
  | "agent"
  | "engine"
  | "engine-steal"
  | "generate"
  | "republish"
  | "watch"
  | "shutdown"
  | "rpc"
  | "connector";

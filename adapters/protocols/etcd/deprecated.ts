export type {
  /** @deprecated Use `MemberCall`. */
  MemberCall as Conversation,
  /** @deprecated Use `MemberCallOptions`. */
  MemberCallOptions as AskOptions,
} from "./port.js";
export {
  /** @deprecated Use `listenProblem`. */
  listenProblem as cannotBeHad,
} from "./ports.js";
export {
  /** @deprecated Use `MemberServer`. */
  MemberServer as MemberFront,
} from "./server.js";

export type {
  /** @deprecated Use `NoReply`. */
  NoReply as NoAnswer,
} from "./v3-grpc.js";

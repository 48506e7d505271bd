import type { KeyValue } from "./key-value.js";
import type { Revision } from "./v2.js";

/**
 * Opens a watch stream. Further messages of the client arrive as `client-message` with the id of this
 * request, and every `watch-response` is a reply to this id. `client-cancel` ends the stream.
 */
export interface WatchStreamRequest {
  readonly op: "watch-stream";
}

/** A client's message on a watch stream. */
export type WatchMessage =
  | {
      readonly type: "create";
      readonly key: string;
      readonly rangeEnd?: string;
      /** 0 or absent: from the next change on. */
      readonly startRevision?: Revision;
      /** Sends progress notifications while there are no changes. */
      readonly progressNotify?: boolean;
      readonly prevKv?: boolean;
      readonly noPut?: boolean;
      readonly noDelete?: boolean;
      /** 0 or absent: the member chooses. Unique in the stream. */
      readonly watchId?: number;
      /** Allows large responses to be split. */
      readonly fragment?: boolean;
    }
  | { readonly type: "cancel"; readonly watchId: number }
  /** Requests a progress notification for the whole stream. */
  | { readonly type: "progress" };

export interface Event {
  readonly type: "put" | "delete";
  /** For a deletion only key and modRevision are set. */
  readonly kv: KeyValue;
  readonly prevKv?: KeyValue;
}

/**
 * One message to the client. Without events, and neither `created` nor `canceled`, it is a progress
 * notification.
 */
export interface WatchResponse {
  readonly op: "watch-response";
  /** -1 if the message belongs to no watch, or to all. */
  readonly watchId: number;
  readonly created: boolean;
  readonly canceled: boolean;
  /** Not 0 if the start revision was compacted. */
  readonly compactRevision: Revision;
  readonly cancelReason: string;
  /** More parts of this response follow. */
  readonly fragment: boolean;
  readonly events: readonly Event[];
}

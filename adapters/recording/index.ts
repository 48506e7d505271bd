/** The files of a recording: begins one, continues one after a restart, and rotates it. `adapters/live` makes the records. */
export {
  openRecording,
  openSegments,
  type Recording,
  type RecordingOrigin,
  type Refusal,
  type Rotation,
} from "./files.js";

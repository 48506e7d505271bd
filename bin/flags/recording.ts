/** The recording that `--out` names. Both functions throw a FlagError if it cannot be opened, and its sink if it cannot be written. */
import * as files from "../../adapters/recording/index.js";
import type { LogHeader, LogRecord } from "../../core/kernel/index.js";
import { FlagError } from "./live.js";

export type { Recording, Rotation } from "../../adapters/recording/index.js";

const REFUSAL: files.Refusal = { option: "--out", errorOf: (problem) => new FlagError(problem) };

/** Begins a recording, or continues one of the same program: `earlier` is then called with its records first. */
export const openRecording = (
  path: string,
  origin: files.RecordingOrigin,
  earlier: (record: LogRecord, header: LogHeader) => void,
): files.Recording => files.openRecording(path, origin, earlier, REFUSAL);

/** The same for a recording that moves to `PATH.1`, `PATH.2`, … when it is full. */
export const openSegments = (
  path: string,
  origin: files.RecordingOrigin,
  rotation: files.Rotation,
): ReturnType<typeof files.openSegments> => files.openSegments(path, origin, rotation, REFUSAL);

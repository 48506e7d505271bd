/** The CPU for which native programs must be built here, as Docker and Go call it. A machine that cannot run any gives advice for amd64. */
export const ARCHITECTURE: "amd64" | "arm64" =
  process.platform === "linux" && process.arch === "arm64" ? "arm64" : "amd64";

export const PLATFORM: string = `linux/${ARCHITECTURE}`;

/** Whether this machine is of a kind that the native engine knows. It may still forbid tracing. */
export const HAS_NATIVE_ENGINE: boolean =
  process.platform === "linux" && (process.arch === "x64" || process.arch === "arm64");

export const INK = "#1f2937";
export const FAINT = "#6b7280";
export const GRID = "#e5e7eb";
export const PAPER = "#ffffff";
export const VIOLATION = "#dc2626";

/** Colours of hosts, light enough for dark text. */
export const HOST_FILL: readonly string[] = [
  "#93c5fd",
  "#86efac",
  "#fcd34d",
  "#f9a8d4",
  "#c4b5fd",
  "#67e8f9",
  "#fdba74",
  "#d9f99d",
];

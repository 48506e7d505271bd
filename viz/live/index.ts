/**
 * Screens that change while a command works: a title, a progress bar and rows. Ink draws them. It takes more than half a
 * second to load, so importing this folder doesn't load it.
 *
 *     const draw = await loadDrawing();
 *     draw({ title: "3 of 8 hosts", done: 3, total: 8, rows: [["web-4", "Reboots"]] }, { columns: 80, rows: 24 });
 */
export { loadDrawing } from "./load.js";
export type { Drawing, LiveView } from "./view.js";

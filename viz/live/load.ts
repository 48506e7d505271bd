import { createRequire } from "node:module";
import type { Drawing } from "./view.js";

/** Loads Ink and React. */
export async function loadDrawing(): Promise<Drawing> {
  if (process.env.NODE_ENV === undefined) loadProductionReact();
  return (await import("./screen.js")).draw;
}

/**
 * React picks its build by `NODE_ENV`, and the development build keeps a measurement of every frame. The variable is set only
 * during a synchronous load, so that no child process or thread inherits it.
 */
function loadProductionReact(): void {
  const requireOfInk = createRequire(createRequire(import.meta.url).resolve("ink"));
  process.env.NODE_ENV = "production";
  try {
    for (const name of ["react", "scheduler", "react-reconciler"]) requireOfInk(name);
  } finally {
    delete process.env.NODE_ENV;
  }
}

import { type DotenvSpec, InterpolationError, keepSecretFile } from "../../sim/scenario/index.js";
import type { ComposeFile } from "./file.js";

/** The files of all `secrets`. One that no service is granted may still reach a container by a mount of its folder. */
export function secretFilesOf(file: ComposeFile): DotenvSpec[] {
  return Object.entries(Object(file.content).secrets ?? {}).flatMap(([name, secret]) => {
    try {
      const path = file.interpolated(String(Object(secret).file ?? ""), ["secrets", name, "file"]);
      return file.hasFile(path) ? keepSecretFile(file.pathOf(path), name) : [];
    } catch (error) {
      // That of a granted secret has been reported.
      if (error instanceof InterpolationError) return [];
      throw error;
    }
  });
}

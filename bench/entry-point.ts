import { readFileSync } from "node:fs";
import { join } from "node:path";

/** The built file behind an export of a checkout, such as `./sim`. Its place in `dist` differs between releases. */
export function entryPoint(checkout: string, name: "." | "./sim"): string {
  const { exports } = JSON.parse(readFileSync(join(checkout, "package.json"), "utf8")) as {
    readonly exports: Readonly<Record<typeof name, { readonly default: string }>>;
  };
  return join(checkout, exports[name].default);
}

import { basename, dirname, extname } from "node:path";
import { ignitionFormat } from "../scenario/index.js";

/** The kinds of files that can be checked. */
export const LINT_KINDS = [
  "cloud-config",
  "unit",
  "fleet-unit",
  "scenario",
  "butane",
  "ignition",
] as const;

/** One of `LINT_KINDS`. */
export type LintKind = (typeof LINT_KINDS)[number];

const UNIT_EXTENSIONS: ReadonlySet<string> = new Set([
  ".automount",
  ".device",
  ".mount",
  ".path",
  ".scope",
  ".service",
  ".slice",
  ".socket",
  ".swap",
  ".target",
  ".timer",
]);

const TEMPLATE_ENDING = /\.(?:tmpl|tpl|tftpl|gotmpl|template|j2|jinja2?|erb|in|example|sample)$/;

/** Detects the kind of a file by its name and first line. Null if it is unknown. */
export function kindOf(path: string, text: string): LintKind | null {
  const extension = extname(path);
  if (UNIT_EXTENSIONS.has(extension) || unitOfDropIn(path) !== null) return "unit";
  if (extension === ".container") return "unit";
  // Only systemd minds the case of an extension.
  const rendered = extname(path.toLowerCase().replace(TEMPLATE_ENDING, ""));
  if (rendered === ".bu" || rendered === ".butane") return "butane";
  if (rendered === ".ign") return "ignition";
  // Manuals and programs contain such configs too.
  const format = /^(?:\.(?:ya?ml|json|fcc))?$/.test(rendered) ? ignitionFormat(text) : null;
  if (format !== null) return format;
  if (/^\uFEFF?#cloud-config\s*$/m.test(text.slice(0, 200))) return "cloud-config";
  if (
    /^(user[-_]?data|cloud[-_]?config)[^.]*(\.(ya?ml|txt|cfg|conf|example|sample|tmpl))*$/i.test(
      basename(path),
    )
  )
    return "cloud-config";
  const isYaml = /^\.ya?ml$/i.test(extension);
  return isYaml && /^\uFEFF?["']?orrery["']?\s*:/m.test(text) ? "scenario" : null;
}

/** The unit that a drop-in extends: `web.service` for `web.service.d/10-limits.conf`. */
export function unitOfDropIn(path: string): string | null {
  if (extname(path) !== ".conf") return null;
  const folder = basename(dirname(path));
  const unit = folder.replace(/\.d$/, "");
  return folder !== unit && UNIT_EXTENSIONS.has(extname(unit)) ? unit : null;
}

/**
 * Finds mistakes in cloud-configs, Butane and Ignition configs, unit files and scenarios. It agrees with the tools that read these
 * files (coreos-cloudinit, Butane, Ignition, systemd, fleet), and adds mistakes that they accept silently.
 *
 * ```ts
 * const kind = kindOf("user-data", text);
 * if (kind !== null) {
 *   for (const finding of lintText("user-data", text, kind)) console.log(formatFinding(finding));
 * }
 * ```
 *
 * `LINT_CODES` explains the code of each finding. A comment in the file or the `LintOptions` can leave
 * codes out, or state the OS version that the file is for.
 */
export { isCode as isLintCode } from "./comments.js";
export { formatFinding, LINT_CODES, type LintFinding } from "./finding.js";
export { kindOf, LINT_KINDS, type LintKind } from "./kind.js";
export { lintText } from "./text.js";

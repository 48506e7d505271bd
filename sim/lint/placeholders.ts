import { VARIABLES } from "../../core/models/cloudconfig/index.js";
import { expressionsIn, type Placeholder } from "../scenario/index.js";

/**
 * Placeholders that no unit file, script or configuration file has on purpose. Their length is
 * limited, so that the search takes linear time.
 */
const CERTAIN = [
  /<%[^%]{1,80}%>/g,
  /\{%-?\s[^%]{1,80}%\}/g,
  /\{\{-?\s*(?!end\b|else\b|range\b|if\b|with\b)[A-Za-z_][\w.-]{0,80}\s?-?\}\}/g,
  /(?<![\w/])__(?!FILE|DIR|LINE|FUNCTION|CLASS|NAMESPACE|METHOD)[A-Z][A-Z0-9_]*__/g,
  /@@[A-Za-z_][\w-]*@@/g,
  /\b(?:CHANGE|REPLACE)_?ME\b|\bYOUR[-_][A-Z][A-Z0-9_-]*/g,
  /%\{~? ?(?:if|for) [^{}]{1,80}\}/g,
] as const;

/** Placeholders in angle brackets or percent signs, which need a second look in files with markup. */
const ANGLES = /<(?:[A-Z][A-Z0-9 _-]*[A-Z0-9]|[A-Za-z][a-z0-9]*(?:[ _-][A-Za-z0-9]+)+)>/g;
const PERCENTS = /%[A-Za-z][A-Za-z0-9_]{2,}%/g;

/** Placeholders in values of a cloud-config, which has neither markup nor variables of its own. */
const IN_VALUES = [
  /\{\{[^{}]{1,80}\}\}/g,
  /<[A-Za-z][\w .-]*>/g,
  /%[A-Za-z][\w-]*%/g,
  /(?<!\\)\$\{[A-Za-z_][\w.-]*\}/g,
  /(?<!\\)\$\(?[A-Za-z_]\w*\)?/g,
  /(?<![\w.@])@[A-Z][A-Z0-9_]+@/g,
  // Terraform, Ruby, Python and BOSH.
  /(?<!\\)\$\{[A-Za-z_]\w*\([^{}]{0,80}\)\}/g,
  /#\{[A-Za-z_][\w.]{0,80}\}/g,
  /%\([A-Za-z_]\w{0,80}\)s/g,
  /\(\([A-Za-z_][\w.-]{0,80}\)\)/g,
  /\[\[\s?[A-Za-z_][\w.-]{0,80}\s?\]\]/g,
  // Braces within a value. At its beginning they are a map.
  /(?<=[\w/"'=:.-])\{[A-Za-z_]\w{0,80}\}/g,
] as const;

/** Finds placeholders in a value of a Butane config, such as a path or a key. */
export function placeholdersInValue(value: string): string[] {
  const others = matches(value, [...CERTAIN, ANGLES, /^\$[A-Za-z_]\w*$/g], 1);
  return [...new Set([...expressionsIn(value), ...others.map(({ found }) => found)])];
}

/**
 * Finds placeholders in a file that a template made.
 *
 * @param isAnyFile - whether it may be a script or a manual, in which `<a-b>` and `%abc%` are usual
 */
export function placeholdersIn(text: string, isAnyFile = false): readonly Placeholder[] {
  const hasMarkup = /<\/|<\w+\s*\/>|<<-?\s*['"]?\w/.test(text);
  const isTemplate = /\{\{-?\s*(?:end|range|if|with|getv)\b/.test(text);
  const patterns = [...(isTemplate ? CERTAIN.slice(3) : CERTAIN)];
  if (!isAnyFile) patterns.push(PERCENTS);
  if (!isAnyFile && !hasMarkup) patterns.push(ANGLES);
  return text.split("\n").flatMap((content, index) => {
    if (/^\s*[#;]/.test(content)) return [];
    // `docker inspect --format {{ID}}` and the like.
    const isFormat = /--?(?:f|format|template)\b/.test(content);
    return matches(content, isFormat ? patterns.slice(3) : patterns, index + 1);
  });
}

interface InConfig extends Placeholder {
  /** Nothing on the host can fill it in, and it is not meant as it is. */
  readonly isSure?: boolean;
}

/** Keys whose values can be any text. */
const FREE_TEXT = /(?:content|password|secret|gecos)["']?\s*:/;

/**
 * Finds placeholders in a cloud-config. Blocks of text, such as files and units, are searched like
 * files; all other lines are values, which have no syntax of their own.
 */
export function placeholdersInConfig(text: string): readonly InConfig[] {
  const lines = text.split("\n");
  const found: InConfig[] = [];
  for (let at = 0; at < lines.length; at++) {
    const content = lines[at] ?? "";
    if (/^\s*#/.test(content)) continue;
    const quoted = content.match(QUOTED_FILE) ?? [];
    const value = content
      .replace(QUOTED_FILE, "")
      .replace(PASSWORD, "")
      .replace(/\s#.*$/, "");
    for (const placeholder of matches(value, [...CERTAIN, ...IN_VALUES], at + 1)) {
      found.push({ ...placeholder, isSure: !FREE_TEXT.test(value) });
    }
    for (const text of quoted) found.push(...matches(text, CERTAIN, at + 1));
    if (!/:\s*(?:!!\w+\s+)?[|>][-+0-9]*\s*(?:#.*)?$/.test(content)) continue;
    const indent = /^\s*(?:-\s+)*/.exec(content)?.[0].length ?? 0;
    let end = at + 1;
    while (end < lines.length && isInside(lines[end] ?? "", indent)) end++;
    for (const placeholder of placeholdersIn(lines.slice(at + 1, end).join("\n"))) {
      found.push({ ...placeholder, line: placeholder.line + at + 1 });
    }
    at = end - 1;
  }
  return found;
}

/** The content of a file or unit in a single line. */
const QUOTED_FILE = /\bcontent["']?\s*:\s*(?:"(?:[^"\\]|\\.)*"|'[^']*')/g;

/** The hash of a password, which contains dollar signs. */
const PASSWORD = /\bpasswd["']?\s*:\s*(?:"[^"]*"|'[^']*'|[^\s,}]+)/g;

const isInside = (line: string, indent: number): boolean =>
  line.trim() === "" || line.search(/\S/) > indent;

const REPLACED = new RegExp(`^\\$\\{?(?:${VARIABLES.join("|")})`);

function matches(content: string, patterns: readonly RegExp[], line: number): Placeholder[] {
  const found = new Set<string>();
  for (const pattern of patterns) {
    for (const [text] of content.matchAll(pattern)) if (!REPLACED.test(text)) found.add(text);
  }
  // `{{x}}` may match two patterns, of which one finds more.
  const whole = [...found].filter(
    (text) => ![...found].some((other) => other !== text && other.includes(text)),
  );
  return whole.map((text) => ({ line, found: text }));
}

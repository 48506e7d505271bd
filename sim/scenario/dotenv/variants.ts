/** The variants of `.env`, such as `.env.local`. A framework reads them itself, so their values are only masked. */
import { readdirSync } from "node:fs";
import { readDotenv, type Variables } from "./read.js";
import { isCommon } from "./secrets.js";

const TEMPLATE = /[._-](?:examples?|samples?|template|tmpl|tpl|dist|defaults?|schema)(?:\.|$)/i;

const SETTING = /(?:^|_)(?:PORT|ENV|ENVIRONMENT|HOST|HOSTNAME|LOG_LEVEL|TZ|LANG|LOCALE)$/;

const isHarmless = (name: string, value: string): boolean =>
  (SETTING.test(name) && /^[\w.:/-]+$/.test(value)) || isCommon(value);

/** The names of the variants in a folder, without templates such as `.env.example`. Empty if the folder cannot be listed. */
export function variantsIn(folder: string): string[] {
  try {
    return readdirSync(folder)
      .filter((name) => name.startsWith(".env.") && !TEMPLATE.test(name))
      .sort();
  } catch {
    return [];
  }
}

/** The values to mask. Empty if the file cannot be read, because then no program can read it either. */
export function secretsOfVariant(path: string): Variables {
  const secrets = new Map<string, string>();
  for (const [name, value] of Object.entries(variablesIn(path))) {
    if (isHarmless(name, value)) continue;
    secrets.set(name, value);
    // The readers of Node take any # for the start of a comment.
    const cut = value.replace(/#.*/s, "");
    if (cut !== value && !isHarmless(name, cut)) secrets.set(`${name}.cut`, cut);
  }
  return Object.fromEntries(secrets);
}

function variablesIn(path: string): Variables {
  try {
    const read = readDotenv(path);
    return read.ok ? read.value : {};
  } catch {
    // A link may lead in a circle, or into a folder of another user.
    return {};
  }
}

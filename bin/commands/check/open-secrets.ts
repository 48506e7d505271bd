/**
 * A secret that is in no file of variables has no reference, and a printed command must still repeat its run on any machine. So the
 * command shows it. The user is told of that before they pass a report on.
 */
import { withoutPasswords } from "../../../sim/scenario/index.js";
import type { Options } from "../../flags/options.js";

const OF_CREDENTIAL = /^[\w-]*(?:authorization|cookie|token|secret|api-?key)[\w-]*(?=:)/i;
const SCHEME = /^[^:]*:\s*(?:(?:Bearer|Basic|Token)\b)?/i;
/** A reference, or a name that the client fills in. */
const PLACEHOLDER = /\$?\{[\w.-]+\}/g;

const hasPassword = (text: string): boolean => {
  const literal = text.replace(PLACEHOLDER, "");
  return withoutPasswords(literal.replaceAll('""', "")) !== literal.replaceAll('""', "");
};

const isOpenHeader = (header: string): boolean =>
  OF_CREDENTIAL.test(header) && !header.includes("{") && /\S/.test(header.replace(SCHEME, ""));

/** Names the options that have a secret, but never the secret. @param options - with references in place of known secrets */
export function openSecretsWarning(options: Options): string | undefined {
  const { headers = [], env = [], setup = [], steps = [], write = "", read = "" } = options;
  const { prepare = "", tests = "" } = options;
  const texts = {
    setup,
    step: steps,
    write: [write],
    read: [read],
    prepare: [prepare],
    tests: [tests],
  };
  const places = [
    ...headers.filter(isOpenHeader).map((header) => `--header ${header.split(":", 1)}`),
    ...env.filter(hasPassword).map((pair) => `--env ${pair.split("=", 1)}`),
    ...Object.entries(texts).flatMap(([name, all]) => (all.some(hasPassword) ? `--${name}` : [])),
  ];
  if (places.length === 0) return undefined;
  return `warning: printed commands and logs show the secret in ${places.join(", ")}. If it is a real one, put it into .env, whose values are masked`;
}

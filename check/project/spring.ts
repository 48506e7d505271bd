/** The settings of Spring Boot. A service reads them at each start, and a start in vain takes long. */
import { parseAllDocuments } from "yaml";
import { orNothing } from "./files.js";

type Variables = Readonly<Record<string, string>>;

export const SPRING_SETTINGS: RegExp = /^application\.(?:properties|ya?ml)$/;
const USER = "spring.datasource.username";

/** Replaces `${NAME}` and `${NAME:default}`. One without a value stays, so that no URL is read from it. */
export const withPlaceholders = (text: string, variables: Variables): string =>
  text.replace(
    /\$\{([\w.-]+)(?::([^{}]*))?\}/g,
    (whole, name: string, fallback?: string) => variables[name] ?? fallback ?? whole,
  );

/** YAML may nest the parts of a key, or join any of them with dots. */
function valueAt(settings: unknown, key: string): unknown {
  if (typeof settings !== "object" || settings === null) return undefined;
  return Object.entries(settings)
    .map(([name, value]) => {
      if (name === key) return value;
      return key.startsWith(`${name}.`) ? valueAt(value, key.slice(name.length + 1)) : undefined;
    })
    .find((value) => value !== undefined);
}

/** A URL of JDBC has no user. The later documents of a YAML file belong to profiles, so only the first counts. */
export function userIn(path: string, text: string): string | undefined {
  const user = path.endsWith(".properties")
    ? /^[ \t]*spring\.datasource\.username[ \t]*[=:][ \t]*(\S+)/m.exec(text)?.[1]
    : valueAt(
        orNothing(() => parseAllDocuments(text, { logLevel: "silent" })[0]?.toJS()),
        USER,
      );
  return typeof user === "string" && /^[\w.-]+$/.test(user) ? user : undefined;
}

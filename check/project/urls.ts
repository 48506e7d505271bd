/** The URLs of databases in the files of a project. */
import { filesIn } from "./files.js";
import { SPRING_SETTINGS, userIn, withPlaceholders } from "./spring.js";

const TEXT = /\.(?:[cm]?[jt]s|py|java|kt|go|php|rb|cs|rs|properties|ya?ml|json|toml|ini|cfg|conf)$/;
const URL_OF_DATABASE =
  /^(?!\s*(?:#|\/\/)).*?((?:jdbc:)?(?:postgres(?:ql)?|mysql|mariadb|mongodb|redis)(?:\+\w+)?:\/\/[\w.:@%/?=&+-]+)(?![\w.:@%/?=&+${-])/gm;

const urlsIn = (text: string): string[] =>
  [...text.matchAll(URL_OF_DATABASE)].map(([, url = ""]) => url);

/** All of them. Many are examples or alternatives, so they only explain a name that a server has asked for. */
export const urlsInFiles = (folder: string): string[] =>
  [...filesIn(folder, TEXT)].flatMap(({ text }) => urlsIn(text));

/**
 * Those that the service is sure to dial. A wrong user is mended after the database's first refusal.
 *
 * @param variables - those that the service gets
 */
export function urlsInSettings(
  folder: string,
  variables: Readonly<Record<string, string>> = {},
): string[] {
  return [...filesIn(folder, SPRING_SETTINGS)].flatMap(({ path, text }) => {
    const settings = withPlaceholders(text, variables);
    const user = userIn(path, settings);
    return urlsIn(settings).map((url) =>
      user === undefined ? url : url.replace(/^(jdbc:\w+:\/\/)(?!.*@)/, `$1${user}@`),
    );
  });
}

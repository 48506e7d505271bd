/**
 * The password of `--login` is a secret, but a printed command must still repeat its run. So the password is kept in a file of the cache,
 * and requests, commands and logs refer to it as they do to a secret of Compose.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { cacheFolder, sha256 } from "../../sim/cache/index.js";
import {
  concealRequest,
  type DotenvSpec,
  keepSecretFile,
  mapRequests,
  type Scenario,
  secretsOfFiles,
} from "../../sim/scenario/index.js";
import { refuseIn } from "../terminal/refuse.js";
import type { Options } from "./options.js";

const NAME = "LOGIN";
const EXAMPLE = "Write it as in --login ann:PASSWORD, or give --login ann and set ORRERY_PASSWORD.";

/** Each user of each project has one. */
function fileOf({ procfile, compose }: Options, user: string): string {
  const project = dirname(resolve(procfile ?? compose ?? "."));
  return join(cacheFolder("logins", sha256(`${project}\0${user}`).slice(0, 16)), "password");
}

/** Keeps the password, and returns the option with only the user. Ends the program if there is no password. */
export function keepLogin(options: Options): Pick<Options, "login"> {
  if (options.login === undefined) return {};
  const [user = "", written] = options.login.split(/:(.*)/s, 2);
  // CI sets a secret that it does not have to the empty text.
  const password = written ?? (process.env.ORRERY_PASSWORD || undefined);
  if (written !== undefined && options.wordsOfFile?.includes(options.login))
    console.error(
      "warning: the options file has the password of login. Write only the user there, and set ORRERY_PASSWORD",
    );
  if (user === "") refuseIn("--login", "no user", "USER:PASSWORD", EXAMPLE);
  if (password !== undefined && !/^\S(?:.*\S)?$/.test(password))
    refuseIn(
      written === undefined ? "ORRERY_PASSWORD" : "--login",
      "an empty password, or white space at its end",
      "USER:PASSWORD",
      EXAMPLE,
    );
  const file = fileOf(options, user);
  if (password !== undefined) writeFileSync(file, password, { mode: 0o600 });
  if (!existsSync(file))
    refuseIn("--login", "no password, and this machine has kept none", "USER:PASSWORD", EXAMPLE);
  return { login: user };
}

/** @param options - with the result of {@link keepLogin} */
export function accountOf(options: Options): { user: string; password: string } | undefined {
  const { login: user } = options;
  return user === undefined
    ? undefined
    : { user, password: readFileSync(fileOf(options, user), "utf8") };
}

/** The file of the password; undefined without `--login`. */
const secretOf = (options: Options): DotenvSpec | undefined =>
  options.login === undefined ? undefined : keepSecretFile(fileOf(options, options.login), NAME);

/** Puts its reference in place of the password, which would otherwise be kept as just another secret of a request. */
export function withoutLogin<Requests extends object>(
  requests: Requests,
  options: Options,
): Requests {
  const secret = secretOf(options);
  if (secret === undefined) return requests;
  return mapRequests(requests, (text) => concealRequest(text, secretsOfFiles([secret])));
}

/** Makes the password a secret of the scenario. */
export function withLogin(scenario: Scenario, options: Options): Scenario {
  const { procfile } = scenario;
  const secret = secretOf(options);
  if (secret === undefined || procfile === undefined) return scenario;
  return { ...scenario, procfile: { ...procfile, dotenv: [...(procfile.dotenv ?? []), secret] } };
}

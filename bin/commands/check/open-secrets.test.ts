import { expect, test } from "vitest";
import type { Options } from "../../flags/options.js";
import { openSecretsWarning } from "./open-secrets.js";

test.each<[Options, string]>([
  [{ headers: ["Accept: */*", "Authorization: Bearer Zq7"] }, "--header Authorization"],
  [
    { headers: ["X-Api-Key: Zq7"], env: ["A=1", "DB_PASSWORD=Zq7"] },
    "--header X-Api-Key, --env DB_PASSWORD",
  ],
  [{ env: ["URL=postgres://app:Zq7@db/app"] }, "--env URL"],
  [{ setup: ['POST /login {"password":"Zq7"}'], read: "GET /?token=Zq7" }, "--setup, --read"],
])("%j is named without its secret", (options, places) => {
  expect(openSecretsWarning(options)).toContain(`the secret in ${places}. `);
  expect(openSecretsWarning(options)).not.toContain("Zq7");
});

test.each<Options>([
  { headers: ["Authorization: Bearer {token}", `X-Api-Key: $\{DOTENV_KEY}`] },
  { setup: [`POST /login {"password":"$\{SECRET_LOGIN}"}`, "POST /in csrf_token={token}&a=1"] },
  { write: 'POST /vault {"secret":"{value}"}', env: ["TOKEN_TTL=5"] },
])("%j has no open secret", (options) => {
  expect(openSecretsWarning(options)).toBeUndefined();
});

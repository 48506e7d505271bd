import { expect, test } from "vitest";
import { concealRequest } from "./requests.js";
import { Secrets } from "./secrets.js";

const secretsWith = (values: Record<string, string>, prefix = "DOTENV"): Secrets =>
  new Secrets([{ prefix, values }]);

const PASSWORDS = ["Zq7!x#1", 'a"b\\c', "é ü", "x{a}!", "p&q=1", "hunter", "1234", "x", "$&"];

test.each(PASSWORDS)("the password %s of a login is concealed in a field of any name", (LOGIN) => {
  const secrets = secretsWith({ LOGIN }, "SECRET");
  const inForm = encodeURIComponent(LOGIN).replace("%7Ba%7D", "{a}");
  for (const step of [
    `POST /in user=ann&clave=${inForm}&next=/`,
    `POST /in ${JSON.stringify({ user: "ann", clave: LOGIN })}`,
  ]) {
    const concealed = concealRequest(step, secrets);
    expect(concealed).toMatch(
      /ann(?:&|",")clave(?:=|":")\$\{SECRET_LOGIN[\w.-]*\}(?:&next=\/|"\})$/,
    );
    expect(concealRequest(concealed, secrets)).toBe(concealed);
    expect(secrets.reveal(concealed)).toBe(step);
  }
});

test("a user who has the password as a name stays readable", () => {
  expect(secretsWith({ LOGIN: "admin" }, "SECRET").mask("username=admin&password=admin")).toBe(
    `username=admin&password=$\{SECRET_LOGIN}`,
  );
});

const values = {
  API_KEY: "k3y-9",
  ADMIN_PASSWORD: "hunter",
  URL: "redis://app:Vn4!x@db",
  TOKEN_TTL: "15m",
  USE_AUTH: "true",
};
const secrets = secretsWith(values);

test.each([
  ["refused k3y-9.", "k3y-9"],
  ["{ password: 'hunter' }", "hunter"],
  ["postgres://ann:hunter@db", "hunter"],
  ["cannot log in with Vn4!x", "Vn4"],
  [`Basic ${btoa("ann:hunter")}`, btoa("ann:hunter")],
])("%s is masked, and can be revealed again", (text, secret) => {
  expect(secrets.mask(text)).not.toContain(secret);
  expect(secrets.hideCut(text)).not.toContain(secret);
  expect(secrets.reveal(secrets.mask(text))).toBe(text);
});

test.each(["X-Api-Key: hunter", "Authorization: Bearer hunter", "AUTH hunter"])(
  "the request %s is concealed",
  (text) => {
    expect(concealRequest(text, secrets)).toBe(text.replace("hunter", `$\{DOTENV_ADMIN_PASSWORD}`));
  },
);

test("ordinary words and settings stay", () => {
  const text = "the hunter has token=15m, auth=true, password=hunters and ak3y-9";
  expect(secrets.mask(text)).toBe(text);
});

import { expect, test } from "vitest";
import type { Exchange } from "../../../client/exchange.js";
import { replyFromText } from "../../../client/protocols.js";
import { Accounts } from "./accounts.js";
import { readPage, withTokens } from "./html.js";
import { fieldsOf, requestOf } from "./proposal.js";

const formsAt = (page: string, controls: string) =>
  readPage(`<form method=post>${controls}</form>`, page).forms;

function accountsWith(...pages: string[]): Accounts {
  const accounts = new Accounts();
  for (const page of pages)
    for (const form of formsAt(page, "<input name=username><input name=p type=password>"))
      accounts.consider(form);
  return accounts;
}

test("a hidden field is a token if it changes between two visits, whatever its name", () => {
  const visit = (key: string) =>
    formsAt("/", `<input type=hidden name=fk value=${key}><input type=hidden name=next value=/a>`);
  expect(visit("1").map((form) => requestOf(withTokens(form, visit("2"))))).toEqual([
    "POST / fk={fk}&next=%2Fa",
  ]);
  expect(visit("1").map((form) => requestOf(withTokens(form, [])))).toEqual([
    "POST / fk=1&next=%2Fa",
  ]);
});

test("a new user also logs in with the email address in the place of the name", () => {
  const { loginsOfNewUser } = accountsWith("/login", "/register");
  expect(loginsOfNewUser.map(({ path, fields }) => `${path} ${fields.username}`)).toEqual([
    "/login {value}",
    "/login {value}@example.com",
  ]);
});

test.each([
  ["/api/authenticate", true],
  ["/auth/", true],
  ["/authors/", false],
])("a guess with a password at %s is a login: %s", (path, expected) => {
  const accounts = new Accounts();
  const guess = { origin: "", method: "POST", encoding: "json", isLoose: true } as const;
  accounts.consider({ ...guess, path, fields: fieldsOf(["username", "password"]) });
  expect(accounts.surestLogin !== undefined).toBe(expected);
});

test.each([
  ["/v1/create_user", true],
  ["/users/create", true],
  ["/v1/login_user", false],
])("a form with a password at %s is a sign-up: %s", (path, expected) => {
  expect(accountsWith(path).signUps.length > 0).toBe(expected);
});

test("a login that asks for the password twice creates the first user", () => {
  const accounts = new Accounts();
  const controls = "<input name=user><input name=p type=password><input name=q type=password>";
  for (const form of formsAt("/login", controls)) accounts.consider(form);
  expect([accounts.signUps.length, accounts.logins.length]).toEqual([1, 1]);
});

test("a known account is encoded as its form needs", () => {
  const logins = accountsWith("/login").loginsOf({ user: "ann", password: "a&b c" });
  expect(logins.map(requestOf)).toEqual(["POST /login username=ann&p=a%26b%20c"]);
});

test.each([
  ["302 ", "/users/sign_in?next=/notes", true],
  ["303 ", "http://localhost:5000/enter?error", true],
  ["302 ", "/notes/1?from=login", false],
  ["302 ", "/", false],
  ["201 ", "/login", false],
])("the reply %s with the location %s leads to a login: %s", (text, location, expected) => {
  const reply = {
    ...replyFromText("busy", text),
    headers: { location },
    path: "/notes",
  } as Exchange;
  expect(accountsWith("/enter", "/").leadsToLogin(reply)).toBe(expected);
});

/** The sign-ups and logins that the sources have proposed. */
import type { Hints } from "../../../../sim/scenario/index.js";
import type { Exchange } from "../../../client/index.js";
import { hasStatusBetween, isDenial, leadsToPage } from "../../../client/index.js";
import { localPath } from "./html.js";
import { PASSWORD, type Proposal, VALUE } from "./proposal.js";
import { ACCOUNT } from "./sources.js";

const SIGN_UP =
  /regist|sign-?_?up|\bjoin|\/(?:(?:create|new|add)[_-]?)?(?:users?|accounts?)(?:\/(?:create|new|add))?\/?$/i;
/** For each account. A try at the right path may cost a slow hash, and behind a guard most paths are wrong guesses. */
const TRIES_MAX = { paths: 12, bodiesPerPath: 4 } as const;

export const withoutQuery = (path: string): string => path.replace(/\?.*/s, "");

const isSignUp = ({ path, page = "" }: Proposal): boolean =>
  SIGN_UP.test(withoutQuery(path)) || /regist|sign-?_?up/i.test(page);

/** Many services let their first visitor choose a password on the page of the login, and ask for it twice. */
const createsFirstUser = ({ fields, page = "" }: Proposal): boolean =>
  ACCOUNT.test(page) && Object.values(fields).filter((value) => value === PASSWORD).length > 1;

function withValues(login: Proposal, change: (value: unknown) => unknown): Proposal {
  const fields = Object.entries(login.fields).map(([name, value]) => [name, change(value)]);
  return { ...login, fields: Object.fromEntries(fields) };
}

export class Accounts {
  readonly #all: Proposal[] = [];

  /** Keeps a proposal if it has a password. */
  consider(proposal: Proposal): void {
    const { path, fields, page } = proposal;
    const isOfAccount = ACCOUNT.test(path) || SIGN_UP.test(path) || page !== undefined;
    if (isOfAccount && JSON.stringify(fields).includes(PASSWORD)) this.#all.push(proposal);
  }

  get signUps(): Proposal[] {
    return this.#all.filter((each) => isSignUp(each) || createsFirstUser(each));
  }

  get logins(): Proposal[] {
    return this.#all.filter((each) => !isSignUp(each));
  }

  /** The one that a message may name. A guess counts only if its path says so, because some servers answer at any path. */
  get surestLogin(): Proposal | undefined {
    const { logins } = this;
    return logins.find(({ isLoose }) => !isLoose) ?? logins.find(({ path }) => ACCOUNT.test(path));
  }

  /** The logins after a sign-up. The form of OAuth2 wants the email address in its field `username`. */
  get loginsOfNewUser(): Proposal[] {
    const byMail = this.logins
      .filter(({ fields }) => !JSON.stringify(fields).includes(`${VALUE}@`))
      .map((login) =>
        withValues(login, (each) => (each === VALUE ? `${VALUE}@example.com` : each)),
      );
    return [...this.logins, ...byMail];
  }

  loginsOf({ user, password }: Hints["accounts"][number]): Proposal[] {
    const own = (value: unknown): unknown => {
      if (value === PASSWORD) return password;
      return `${value}`.includes(VALUE) ? user : value;
    };
    const { logins } = this;
    return [...new Set(logins.map(({ path }) => path))]
      .slice(0, TRIES_MAX.paths)
      .flatMap((path) =>
        logins.filter((login) => login.path === path).slice(0, TRIES_MAX.bodiesPerPath),
      )
      .map((login) => withValues(login, own));
  }

  /** Whether a reply sends a browser to a login. */
  leadsToLogin(reply: Exchange): boolean {
    if (!leadsToPage(reply)) return false;
    const target = localPath(reply.headers?.location ?? "/", reply.path ?? "/");
    if (!target) return false;
    const next = withoutQuery(target);
    // Some services have their login and their content at one path.
    const isLoginPage = ({ page }: Proposal): boolean =>
      next !== "/" && page !== undefined && withoutQuery(page) === next;
    return /log-?_?in|sign-?_?in/i.test(next) || this.logins.some(isLoginPage);
  }

  /** Some servers answer a token in the wrong header with 400 or 422. */
  asksForLogin(reply: Exchange): boolean {
    return (
      isDenial(reply) ||
      (hasStatusBetween(reply, 400, 499) &&
        /^.{0,200}(?:\bauthori[sz]ation|\bjwt\b)/is.test(reply.body)) ||
      this.leadsToLogin(reply)
    );
  }
}

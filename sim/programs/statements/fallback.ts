/** For bytes that no protocol decodes: what a client writes before the server writes again is one statement. */
import { MASK } from "../../secrets/index.js";
import type { Findings, Statement } from "./protocol.js";
import { gistOf, isText, withoutIds } from "./text.js";

/** As in SMTP, POP3, IMAP, STOMP, Redis and damaged HTTP. */
const LOGIN = /\b(auth|pass|login|passcode|authorization|cookie)[ :].*/i;
/** SMTP's AUTH LOGIN sends the password alone on a line. */
const BASE64_LINE = /^[A-Za-z\d+/]+={0,2}$/;
const SMTP_CHALLENGE = /^334 /;

/** The type and the version of a record of TLS. */
const isTls = ([type = 0, major, minor = 9]: Buffer): boolean =>
  type >= 20 && type <= 23 && major === 3 && minor <= 4;

export class Fallback {
  #isEncrypted = false;
  #isClientsTurn = true;
  #isChallenged = false;

  /** @param unanswered - the statement that a decoder has left behind */
  constructor(
    private readonly findings: Findings,
    private unanswered: Statement | undefined,
  ) {}

  sent(bytes: Buffer): void {
    if (!this.#isClientsTurn) return;
    this.#isClientsTurn = false;
    const gist = this.#textOf(bytes);
    const text = this.#isChallenged && BASE64_LINE.test(gist) ? MASK : gist;
    const shape = withoutIds(text.split(" ", 2).join(" "));
    this.unanswered = this.findings.ask({ text, shape, mayWrite: true });
  }

  replied(bytes: Buffer): void {
    this.#isClientsTurn = true;
    this.#isChallenged = SMTP_CHALLENGE.test(bytes.toString("latin1", 0, 4));
    if (this.unanswered !== undefined) this.findings.answer(this.unanswered, this.#textOf(bytes));
    this.unanswered = undefined;
  }

  #textOf(bytes: Buffer): string {
    this.#isEncrypted ||= isTls(bytes);
    if (this.#isEncrypted) return "encrypted data";
    if (!isText(bytes)) return "data";
    const gist = gistOf(bytes, this.findings.mask);
    return gist.replace(LOGIN, `$1 ${MASK}`) || "data";
  }
}

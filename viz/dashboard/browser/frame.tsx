import { Component, type ReactNode, useEffect, useState } from "react";
import type { Identity, Overview } from "../../../core/dashboard/index.js";
import { addressOf, useAddress } from "./address.js";
import { messageOf, stored, token } from "./client.js";
import { Keys } from "./keys.js";
import { focusScreen, Missing, Notice } from "./parts/layout.js";
import { dateText, zoneName } from "./parts/time.js";
import { Speed } from "./screens/cluster.js";
import { SCREENS, tabsOf } from "./screens/table.js";
import { type Session, SessionContext } from "./session.js";
import { verdictOf } from "./verdict.js";

const zone = stored("zone");
const RESULT_MS = 6_000;

interface FrameProps {
  readonly overview: Overview;
  readonly identity: Identity;
  /** Why the overview is out of date; null if it is live. */
  readonly lost: string | null;
}

/** What surrounds every screen. */
export function Frame({ overview, identity, lost }: FrameProps): ReactNode {
  const { screen, query } = useAddress();
  const [isUtc, setUtc] = useState(zone.get() === "UTC");
  const [result, setResult] = useState<{ text: string; isFailure: boolean } | null>(null);
  useEffect(() => zone.set(isUtc ? "UTC" : ""), [isUtc]);
  useEffect(() => {
    const timer = result?.isFailure === false ? setTimeout(setResult, RESULT_MS, null) : undefined;
    return () => clearTimeout(timer);
  }, [result]);
  const title = `${lost === null ? verdictOf(overview)[0] : "Connection lost"} · Orrery`;
  useEffect(() => {
    document.title = title;
  }, [title]);

  const clock = overview.mode === "simulation" ? "run" : isUtc ? "utc" : "local";
  const session: Session = {
    overview,
    identity,
    clock,
    can: (kind) => identity.role === "admin" && overview.changes.includes(kind),
    report: (text, isFailure = false) => setResult({ text, isFailure }),
  };
  const shown = SCREENS.find(({ name }) => name === screen);
  const now = `${dateText(overview.now, clock, "%a %-d %b, %H:%M:%S")} ${zoneName(overview.now, clock)}`;
  const signOut = () => {
    token.set("");
    location.reload();
  };
  return (
    <SessionContext value={session}>
      <header className="top">
        <button type="button" className="skip" onClick={focusScreen}>
          Skip to the content
        </button>
        <div className="row">
          <img src="icon.svg" alt="Orrery" width={24} height={24} />
          <strong className="grow">{overview.title}</strong>
          <span className={`dot ${lost === null ? "good" : "bad"}`}>
            {lost !== null ? "Offline" : overview.mode === "simulation" ? "Simulated" : "Live"}
          </span>
          <span className="faint">{now}</span>
        </div>
        <div className="row">
          <nav aria-label="Screens" className="grow">
            {tabsOf(overview).map(({ name, label }) => (
              <a
                key={name}
                href={addressOf(name)}
                aria-current={name === (shown?.under ?? screen) && "page"}
              >
                {label}
              </a>
            ))}
          </nav>
          <Speed />
        </div>
      </header>
      <main tabIndex={-1} className={lost === null ? undefined : "lost"}>
        {lost !== null && (
          <Notice tone="bad">
            <strong>Connection lost.</strong> {lost} This is the state at {now}.{" "}
            {overview.mode === "driver"
              ? "The command closes the connection when it ends."
              : "The page keeps trying."}
          </Notice>
        )}
        {overview.problems.map((problem) => (
          <Notice key={problem} tone={overview.mode === "service" ? "bad" : "warn"}>
            {problem}
          </Notice>
        ))}
        <Screen key={`${screen} ${query.id} ${screen === "release" && query.version}`}>
          {shown === undefined ? <Missing what="page" /> : <shown.View />}
        </Screen>
      </main>
      <footer className="row">
        <span className="faint grow">
          Signed in as {identity.name}
          {identity.role === "viewer" && " (read only)"}
        </span>
        <button
          type="button"
          hidden={clock === "run"}
          aria-pressed={isUtc}
          onClick={() => setUtc(!isUtc)}
        >
          Times in UTC
        </button>
        <Keys />
        {token.get() !== "" && (
          <button type="button" onClick={signOut}>
            Sign out
          </button>
        )}
        <div role="status" className="result">
          {result !== null && (
            <div className={`notice row ${result.isFailure ? "bad" : "plain"}`}>
              {result.text}
              {result.isFailure && (
                <button type="button" onClick={() => setResult(null)}>
                  Dismiss
                </button>
              )}
            </div>
          )}
        </div>
      </footer>
    </SessionContext>
  );
}

/** Gives a screen the focus, and keeps a defect in it from emptying the whole page. */
class Screen extends Component<{ children: ReactNode }, { defect: string | null }> {
  override state = { defect: null };

  static getDerivedStateFromError(error: unknown): { defect: string } {
    return { defect: messageOf(error) };
  }

  override componentDidMount(): void {
    focusScreen();
  }

  override render(): ReactNode {
    const { defect } = this.state;
    if (defect === null) return <div className="screen">{this.props.children}</div>;
    return <Notice tone="bad">This screen has failed ({defect}). Reload the page.</Notice>;
  }
}

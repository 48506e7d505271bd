import {
  createContext,
  type ReactNode,
  type SyntheticEvent,
  useContext,
  useEffect,
  useId,
  useRef,
  useState,
} from "react";
import { createPortal } from "react-dom";
import type { GroupView } from "../../../../core/dashboard/index.js";
import type { Change } from "../../../../core/operate/update-server/index.js";
import { go } from "../address.js";
import { messageOf, pathOf, request } from "../client.js";
import { afterRefresh, refresh } from "../polling.js";
import { useSession, write } from "../session.js";
import { endedText } from "../verdict.js";
import { Notice } from "./layout.js";
import { useAskBeforeLeaving } from "./leaving.js";

/** What a dialog calls when it has closed. */
export const OnClose = createContext<() => void>(() => undefined);

interface ButtonProps {
  readonly label: string;
  /** Tells a screen reader which of several such buttons this is. */
  readonly about?: string | undefined;
  readonly look?: "primary" | "danger" | undefined;
}

function Button({ label, about, look, ...rest }: ButtonProps & { onClick: () => void }): ReactNode {
  return (
    <button type="button" className={look} aria-label={about && `${label} ${about}`} {...rest}>
      {label}
    </button>
  );
}

/** A button that opens the dialog in it. It is missing if the user cannot make the change that it `needs`. */
export function Opener({
  needs,
  children,
  ...button
}: ButtonProps & { needs?: Change["kind"]; children: ReactNode }): ReactNode {
  const { can } = useSession();
  const [isOpen, setOpen] = useState(false);
  if (needs !== undefined && !can(needs)) return null;
  return (
    <OnClose value={() => setOpen(false)}>
      <Button {...button} onClick={() => afterRefresh(() => setOpen(true))} />
      {isOpen && children}
    </OnClose>
  );
}

/** Runs one action at a time, and reports its result. */
export function useAction(
  onFailure?: (message: string) => void,
): [boolean, (action: () => Promise<string>) => void] {
  const { report } = useSession();
  const [isBusy, setBusy] = useState(false);
  const fail = onFailure ?? ((message) => report(message, true));
  const run = async (action: () => Promise<string>) => {
    if (isBusy) return;
    setBusy(true);
    try {
      report(await action());
      // Until then the page offers what has just been done.
      await refresh();
    } catch (error) {
      fail(messageOf(error));
      // Whoever has read the message may try again at once, however slow the connection is.
      void refresh();
    }
    setBusy(false);
  };
  return [isBusy, run];
}

/** A change, or the download of a release's files, which may take minutes. */
export type Step =
  Change | { readonly kind: "verify"; readonly appId: string; readonly releaseId: string };

export interface Submit extends Omit<ButtonProps, "about"> {
  /** They are made in their order, up to the first that is refused. @throws Error for the user */
  changes(form: FormData): readonly Step[];
  /** The sentence that reports the success. */
  readonly done: string;
  /** The address to go to afterwards. */
  readonly next?: string | undefined;
  readonly onDone?: (() => void) | undefined;
}

interface DialogProps {
  /** A word of its own, as the first attribute. `viz/dashboard/testing/dialogs.ts` must have a test for it. */
  readonly name: string;
  readonly title: string;
  readonly submit?: Submit | undefined;
  /** It is wide, and Enter in a field doesn't submit it before the forecast was read. */
  readonly hasForecast?: boolean;
  readonly children: ReactNode;
}

/** The server begins a complaint with the field of its API, such as `release.url: found`. People know the field by its label. */
function inWordsOfForm(message: string, form: HTMLFormElement | null | undefined): string {
  return message.replace(/(?<=^|\. )(?:[\w[\]]+\.)*([\w[\]]+): found /g, (_, name: string) => {
    const control = form?.elements.namedItem(name) as HTMLInputElement | null | undefined;
    const label = control?.labels?.[0]?.textContent;
    return label ? `${label}: found ` : "Found ";
  });
}

/** Asks whether the entries of the form behind it may be lost. Escape keeps them. */
function DiscardQuestion({ onAnswer }: { onAnswer: (discards: boolean) => void }): ReactNode {
  const dialog = useRef<HTMLDialogElement>(null);
  const id = useId();
  useEffect(() => {
    dialog.current?.showModal();
  }, []);
  return createPortal(
    <dialog
      ref={dialog}
      role="alertdialog"
      aria-labelledby={id}
      // The browser would close the form too, because Escape has opened this question, and is no user's action to it.
      onKeyDown={(event) => {
        if (event.key !== "Escape") return;
        event.preventDefault();
        event.currentTarget.close();
      }}
      onClose={({ currentTarget }) => onAnswer(currentTarget.returnValue === "discard")}
    >
      <form method="dialog">
        <h2 id={id}>Discard what you have entered?</h2>
        <div className="actions end">
          <button type="submit">Keep editing</button>
          <button type="submit" className="danger" value="discard">
            Discard
          </button>
        </div>
      </form>
    </dialog>,
    document.body,
  );
}

/**
 * A modal form. The browser keeps the focus in it, closes it on Escape, and gives the focus back. Once a field has changed, or a
 * button with `data-edits` was pressed, Escape and Back ask first.
 */
export function Dialog({
  name,
  title,
  submit,
  hasForecast = false,
  children,
}: DialogProps): ReactNode {
  const onClose = useContext(OnClose);
  const dialog = useRef<HTMLDialogElement>(null);
  const id = useId();
  const [problem, setProblem] = useState<string | null>(null);
  const [isBusy, run] = useAction((message) =>
    setProblem(inWordsOfForm(message, dialog.current?.querySelector("form"))),
  );
  /** Null unless the service is downloading a release. */
  const [download, setDownload] = useState<AbortController | null>(null);
  const [hasEntries, setHasEntries] = useState(false);
  /** Null unless the user is being asked. `leave` goes on after the form is discarded. */
  const [question, setQuestion] = useState<{ readonly leave?: () => void } | null>(null);
  useAskBeforeLeaving(hasEntries, (leave) => setQuestion({ leave }));
  const askFirst = (event: SyntheticEvent): void => {
    const isOwn = (event.target as Element).closest("dialog") === dialog.current;
    if (!hasEntries || !isOwn) return;
    event.preventDefault();
    setQuestion({});
  };
  const noteEntry = ({ target, currentTarget }: SyntheticEvent): void => {
    if (submit && (target as HTMLInputElement).form === currentTarget) setHasEntries(true);
  };
  const answer = (discards: boolean): void => {
    setQuestion(null);
    if (!discards) return;
    dialog.current?.close();
    question?.leave?.();
  };
  useEffect(() => {
    dialog.current?.showModal();
  }, []);
  // The message moves the buttons of a long form out of sight.
  useEffect(() => {
    if (problem !== null)
      dialog.current?.querySelector(".end")?.scrollIntoView({ block: "nearest" });
  }, [problem]);
  const verify = async (ids: object) => {
    const cancelled = new AbortController();
    setDownload(cancelled);
    await request(pathOf("verify"), JSON.stringify(ids), cancelled.signal).finally(() =>
      setDownload(null),
    );
  };
  const send = async ({ changes, done, next, onDone }: Submit, form: FormData) => {
    setProblem(null);
    for (const step of changes(form))
      await (step.kind === "verify" ? verify(step) : write("change", step));
    // The next screen may show what was added, and this one what is gone now.
    if (next !== undefined) await refresh([pathOf("overview")]);
    dialog.current?.close();
    onDone?.();
    if (next !== undefined) go(next);
    return done;
  };
  // React passes the events of a dialog on to the dialog that has opened it.
  return createPortal(
    <dialog
      ref={dialog}
      data-name={name}
      aria-labelledby={id}
      className={hasForecast ? "wide" : undefined}
      // A browser ignores the refusal of a second `cancel` in a row, but not that of its key.
      onKeyDown={(event) => event.key === "Escape" && askFirst(event)}
      onCancel={askFirst}
      onClose={({ target }) => {
        if (target !== dialog.current) return;
        download?.abort();
        onClose();
      }}
    >
      <form
        onSubmit={(event) => {
          event.preventDefault();
          event.stopPropagation();
          if (submit !== undefined) run(() => send(submit, new FormData(event.currentTarget)));
        }}
        onChange={(event) => {
          setProblem(null);
          noteEntry(event);
        }}
        onClick={(event) => (event.target as Element).matches("[data-edits]") && noteEntry(event)}
        onKeyDown={(event) => {
          const isInField =
            event.target instanceof Element && event.target.matches("input, select");
          if (hasForecast && isInField && event.key === "Enter") event.preventDefault();
        }}
      >
        <h2 id={id}>{title}</h2>
        {children}
        <div className="actions end">
          {problem !== null && <Notice tone="bad">{problem}</Notice>}
          {download !== null && <p role="status">Downloading and verifying the files…</p>}
          <button type="button" onClick={() => dialog.current?.close()}>
            {submit ? "Cancel" : "Close"}
          </button>
          {submit && (
            <button type="submit" className={submit.look ?? "primary"} aria-disabled={isBusy}>
              {submit.label}
            </button>
          )}
        </div>
      </form>
      {question !== null && <DiscardQuestion onAnswer={answer} />}
    </dialog>,
    document.body,
  );
}

interface ChangeProps extends ButtonProps, Pick<Submit, "done"> {
  readonly change: Change;
}

/** A button that makes one change at once. It is missing if the user cannot make that. */
export function ChangeButton({ change, done, ...button }: ChangeProps): ReactNode {
  const { can } = useSession();
  const [isBusy, run] = useAction();
  if (!can(change.kind)) return null;
  return (
    <Button
      {...button}
      aria-disabled={isBusy}
      onClick={() => run(() => write("change", change).then(() => done))}
    />
  );
}

interface ConfirmProps
  extends ChangeProps,
    Pick<Submit, "next">,
    Pick<DialogProps, "name" | "children"> {
  /** What the user should know of the present state. */
  readonly state?: string | false;
  /** The groups whose rollouts end with the change. */
  readonly ends?: readonly GroupView[];
}

/** The same, but it first shows the consequences and asks. */
export function Confirm({
  name,
  state,
  ends = [],
  change,
  done,
  next,
  children,
  ...button
}: ConfirmProps): ReactNode {
  const ended = endedText(useSession().overview.rollouts, ends);
  return (
    <Opener {...button} needs={change.kind}>
      <Dialog
        name={name}
        title={`${button.label} ${button.about}?`}
        submit={{ ...button, done, next, changes: () => [change] }}
      >
        {state && <Notice tone="warn">{state}</Notice>}
        {ended && <Notice tone="warn">{ended}</Notice>}
        <p>{children}</p>
      </Dialog>
    </Opener>
  );
}

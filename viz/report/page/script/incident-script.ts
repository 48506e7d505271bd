import type { Micros } from "../../../../core/kernel/index.js";
import { type Browser, type PageElement, type PageEvent, plain } from "../../../page/index.js";
import { clockText } from "../../clock.js";
import { type Address, momentKey, readAddress, writeAddress } from "../address.js";
import type { Incident, Range } from "../incident.js";
import { notesList } from "../notes-list.js";
import { overview } from "../overview.js";
import { gutterOf, picture } from "../picture.js";
import { indexOfMoment, type Moment, recordTable } from "../record-table.js";
import { stateList } from "../state-list.js";
import { panned, showing, zoomed } from "../view.js";

/** Width of a printed picture, in pixels: a sheet of A4 without its margins. */
const PRINTED = 700;

/** The list has so many records on each side of the selected one. It is written anew at each key. */
const RECORDS_AROUND = 300;

/** Marks the entries of the browser's history that the script has written. */
const WRITTEN = "written";

/** A pointer that moves less than this selects a moment instead of moving the picture, in pixels. */
const CLICK_MAX = 4;

/** Shows the selected moment in all parts of an incident's page, and keeps it in the address with the reader's notes. */
export class IncidentScript {
  private view: Range;
  private moment: Moment;
  private problem = 0;
  private isUnfolded = false;
  private notes = new Map<string, string>();
  /** Null on screens. */
  private printedWidth: number | null = null;
  /** Stories that are open only while the page is printed. */
  private folded: readonly PageElement[] = [];

  /** What buttons and keys do. */
  private readonly acts: Readonly<Record<string, () => void>> = {
    in: () => this.zoom(1.6),
    out: () => this.zoom(1 / 1.6),
    left: () => this.look(panned(this.view, -0.25, this.incident.end)),
    right: () => this.look(panned(this.view, 0.25, this.incident.end)),
    all: () => this.look([0, this.incident.end]),
    problem: () => this.look(this.incident.problems[this.problem]?.view ?? this.view),
    earlier: () => this.step(-1),
    later: () => this.step(1),
    unfold: () => {
      this.isUnfolded = !this.isUnfolded;
      this.one("[data-do=unfold]").setAttribute("aria-pressed", String(this.isUnfolded));
      this.show();
    },
  };

  constructor(
    private readonly browser: Browser,
    private readonly incident: Incident,
  ) {
    const { end, problems } = incident;
    const [worst] = problems;
    this.view = worst?.view ?? [0, end];
    this.moment = worst?.loss ?? { at: end, seq: null };
  }

  start(): void {
    const { browser } = this;
    for (const part of this.all("[data-script]")) part.hidden = false;
    for (const button of this.all("[data-do]")) {
      button.addEventListener("click", () => this.act(button.dataset.do ?? ""));
    }
    this.listenToPicture(this.one("#picture"));
    this.listenToOverview(this.one("#overview"));
    for (const story of this.all("details[data-problem]")) {
      story.addEventListener("toggle", () => {
        const problem = Number(story.dataset.problem);
        if (story.open && this.printedWidth === null && problem !== this.problem) {
          this.tell(problem);
        }
      });
    }
    this.one("#filter").addEventListener("input", () => this.showRecords());
    const note = this.one("#note");
    note.addEventListener("input", () => this.write(note.value));
    browser.addEventListener("hashchange", () => {
      // After Back, the address has the notes of an earlier time.
      this.readAddress(browser.history.state !== WRITTEN);
      // A link to a section has replaced the moment and the notes.
      this.writeAddress();
    });
    browser.addEventListener("keydown", (event) => this.key(event));
    browser.addEventListener("resize", () => this.draw());
    browser.addEventListener("beforeprint", () => this.print(true));
    browser.addEventListener("afterprint", () => this.print(false));
    this.readAddress(true);
    this.show();
  }

  private act(what: string): void {
    this.acts[what]?.();
  }

  private key(event: PageEvent): void {
    const { altKey, ctrlKey, key, metaKey, shiftKey, target } = event;
    const isTyping = target?.tagName === "INPUT" || target?.tagName === "TEXTAREA";
    if (altKey || ctrlKey || metaKey || isTyping) return;
    // Enter presses a button that has the focus.
    const isPressed = key === "Enter" && target?.tagName === "BUTTON";
    const isInPicture = !isPressed && target?.closest?.(".keys") != null;
    const what =
      ARROWS[`${shiftKey ? "shift " : ""}${key}`] ?? (isInPicture ? KEYS[key] : undefined);
    if (what === undefined) return;
    event.preventDefault();
    this.act(what);
  }

  private step(by: 1 | -1): void {
    const { records } = this.incident;
    const index = indexOfMoment(this.incident, this.moment);
    // From a time between records, the earlier one is the last before it.
    const next = records[this.moment.seq === null && by < 0 ? index : index + by];
    if (next !== undefined) this.select({ seq: next[0], at: next[1] });
  }

  private select(moment: Moment): void {
    this.moment = moment;
    this.view = showing(this.view, moment.at, this.incident.end);
    this.show();
    this.writeAddress();
  }

  /** Shows the story of another problem. */
  private tell(problem: number): void {
    const told = this.incident.problems[problem];
    if (told === undefined) return;
    this.problem = problem;
    this.view = told.view;
    this.select(told.loss);
  }

  private zoom(factor: number): void {
    this.look(zoomed(this.view, factor, this.moment.at, this.incident.end));
  }

  private look(view: Range): void {
    this.view = view;
    this.draw();
  }

  private readAddress(takesNotes: boolean): void {
    const { moment, notes } = readAddress(this.browser.location.hash);
    if (takesNotes && notes.size > 0) this.notes = new Map(notes);
    if (moment === null) return;
    const found = this.find(moment);
    const isTold = (i: number) => {
      return this.incident.problems[i]?.marks.some(({ seq }) => seq === found.seq) ?? false;
    };
    if (!isTold(this.problem)) {
      const other = this.incident.problems.findIndex((_, i) => isTold(i));
      if (other >= 0) {
        this.problem = other;
        this.view = this.incident.problems[other]?.view ?? this.view;
      }
    }
    this.select(found);
  }

  private find(moment: NonNullable<Address["moment"]>): Moment {
    const { end, problems, records } = this.incident;
    if ("at" in moment) return { seq: null, at: Math.min(moment.at, end) };
    const mark = problems.flatMap(({ marks }) => marks).find(({ seq }) => seq === moment.seq);
    if (mark !== undefined) return mark;
    const near = records[Math.max(0, indexOfMoment(this.incident, { at: 0, seq: moment.seq }))];
    return near === undefined ? this.moment : { seq: near[0], at: near[1] };
  }

  private writeAddress(): void {
    this.browser.history.replaceState(WRITTEN, "", writeAddress(this.moment, this.notes));
  }

  private write(text: string): void {
    const key = momentKey(this.moment);
    if (text === "") this.notes.delete(key);
    else this.notes.set(key, text);
    this.showNotes();
    this.writeAddress();
  }

  private show(): void {
    const { incident, moment } = this;
    this.draw();
    this.one("#state-now").innerHTML = stateList(incident, moment.at, this.isUnfolded);
    this.showRecords();
    this.showNotes();
    const time = clockText(incident.start, moment.at);
    for (const place of this.all("[data-now]")) place.textContent = time;
    this.one("#moment-text").innerHTML = `<b>${plain(time)}</b> ${plain(this.momentText())}`;
    for (const link of this.all(".steps a")) {
      const isHere = link.dataset.seq === String(moment.seq);
      link.setAttribute("aria-current", String(isHere));
    }
    this.one("#note").value = this.notes.get(momentKey(moment)) ?? "";
  }

  /** Says what happened at the selected moment: in the words of the story, or else as the record has it. */
  private momentText(): string {
    const { names, problems, records } = this.incident;
    const { seq } = this.moment;
    if (seq === null) return "";
    const told = problems[this.problem]?.marks.findLast((mark) => mark.seq === seq);
    if (told !== undefined) return told.text;
    const record = records[indexOfMoment(this.incident, this.moment)];
    if (record === undefined || record[0] !== seq) return "";
    const [, , host, kind, text] = record;
    return `${names[host]} ${names[kind]} ${text}`;
  }

  private showRecords(): void {
    const list = this.one("#record-list");
    const around = this.printedWidth === null ? RECORDS_AROUND : 10;
    const word = this.one("#filter").value;
    list.innerHTML = recordTable(this.incident, this.moment, word, around);
    const row = list.querySelector("[aria-current]");
    if (row !== null) list.scrollTop = row.offsetTop - list.clientHeight / 2;
  }

  private showNotes(): void {
    this.one("#notes-list").innerHTML = notesList(this.incident, this.notes);
  }

  private draw(): void {
    const { incident, isUnfolded, moment, problem, view } = this;
    const place = this.one("#picture");
    const width = this.printedWidth ?? place.clientWidth;
    const marks = incident.problems[problem]?.marks ?? [];
    const { at } = moment;
    place.innerHTML = picture(incident, { at, isUnfolded, marks, view, width });
    this.one("#overview").innerHTML = overview(incident, { at, problem, view, width });
  }

  private print(isBegun: boolean): void {
    this.printedWidth = isBegun ? PRINTED : null;
    const stories = [...this.all("details[data-problem]")];
    if (isBegun) this.folded = stories.filter(({ open }) => !open);
    for (const story of this.folded) story.open = isBegun;
    this.showRecords();
    this.draw();
  }

  private listenToPicture(place: PageElement): void {
    const { end } = this.incident;
    let begun: { readonly x: number; readonly view: Range } | null = null;
    let hasMoved = false;
    const timeAt = ({ clientX }: PageEvent): Micros => timeIn(place, clientX, this.view);
    place.addEventListener("pointerdown", ({ clientX }) => {
      begun = { x: clientX, view: this.view };
      hasMoved = false;
    });
    place.addEventListener("pointermove", ({ buttons, clientX, pointerId }) => {
      if (begun === null || buttons === 0) return;
      const by = begun.x - clientX;
      if (!hasMoved && Math.abs(by) < CLICK_MAX) return;
      if (!hasMoved) place.setPointerCapture(pointerId);
      hasMoved = true;
      this.look(panned(begun.view, by / (place.clientWidth - gutterOf(place.clientWidth)), end));
    });
    place.addEventListener("pointerup", (event) => {
      const isClick = begun !== null && !hasMoved && event.target?.closest("a") == null;
      begun = null;
      if (isClick) this.select({ seq: null, at: timeAt(event) });
    });
    place.addEventListener("pointercancel", () => {
      begun = null;
    });
    const wheel = (event: PageEvent): void => {
      const { ctrlKey, deltaX, deltaY, metaKey, shiftKey } = event;
      const across = shiftKey && deltaX === 0 ? deltaY : deltaX;
      if (ctrlKey || metaKey) {
        this.look(zoomed(this.view, 2 ** (-deltaY / 200), timeAt(event), end));
      } else if (Math.abs(across) > Math.abs(shiftKey ? 0 : deltaY)) {
        this.look(panned(this.view, across / place.clientWidth, end));
      } else return;
      event.preventDefault();
    };
    place.addEventListener("wheel", wheel, { passive: false });
  }

  private listenToOverview(place: PageElement): void {
    const { end } = this.incident;
    const look = ({ buttons, clientX }: PageEvent): void => {
      if (buttons === 0) return;
      const centre = timeIn(place, clientX, [0, end]);
      const [from, to] = this.view;
      this.look(panned(this.view, (centre - (from + to) / 2) / (to - from), end));
    };
    place.addEventListener("pointerdown", (event) => {
      place.setPointerCapture(event.pointerId);
      look(event);
    });
    place.addEventListener("pointermove", look);
  }

  private one(selector: string): PageElement {
    const found = this.browser.document.querySelector(selector);
    if (found === null) throw new Error(`the page has no ${selector}`);
    return found;
  }

  private all(selector: string): Iterable<PageElement> {
    return this.browser.document.querySelectorAll(selector);
  }
}

const ARROWS: Readonly<Record<string, string>> = {
  ArrowLeft: "earlier",
  ArrowRight: "later",
  "shift ArrowLeft": "left",
  "shift ArrowRight": "right",
};

/** These apply only while the picture has the focus, because some readers' software types letters. */
const KEYS: Readonly<Record<string, string>> = {
  "+": "in",
  "=": "in",
  "-": "out",
  "0": "all",
  Enter: "problem",
};

/** The moment at a place on the screen. */
function timeIn(place: PageElement, clientX: number, [from, to]: Range): Micros {
  const { left, width } = place.getBoundingClientRect();
  const gutter = gutterOf(width);
  const share = Math.min(1, Math.max(0, (clientX - left - gutter) / (width - gutter)));
  return Math.round(from + share * (to - from));
}

import type { Browser, PageElement, PageEvent } from "./dom.js";

/** What the script knows of the page's time. Times are in seconds since its beginning. */
export interface Clock {
  /** UTC, in seconds since 1970; null if the page's time has no date. */
  readonly start: number | null;
  readonly end: number;
  /** Texts that change over time, sorted. They are shown in elements with `data-track`, by number. */
  readonly tracks: readonly (readonly (readonly [at: number, text: string])[])[];
}

/**
 * Shows a moment in all pictures of a page: the one under the pointer, or else the one that the reader has selected with a
 * click, the slider or the arrow keys. The selected one is in the page's address.
 *
 * The page contains the text of this class, so it must not use anything from outside.
 */
export class MomentScript {
  private selected: number | null = null;

  constructor(
    private readonly browser: Browser,
    private readonly clock: Clock,
  ) {}

  start(): void {
    const { browser, clock } = this;
    this.localTimes();
    const slider = this.one("#moment input");
    this.one("#moment").hidden = clock.end <= 0;
    slider.addEventListener("input", () => {
      this.selected = (Number(slider.value) / 1000) * clock.end;
      this.show(this.selected);
    });
    // Browsers refuse an address that changes too often.
    slider.addEventListener("change", () => this.select(this.selected));
    for (const plot of this.all("[data-end]")) this.listen(plot);
    browser.addEventListener("hashchange", () => this.readAddress());
    browser.addEventListener("keydown", (event) => this.key(event));
    this.readAddress();
  }

  private listen(plot: PageElement): void {
    const at = ({ clientX }: PageEvent): number => {
      const { left, width } = plot.getBoundingClientRect();
      const share = Math.min(1, Math.max(0, (clientX - left) / width));
      return share * Number(plot.dataset.end);
    };
    plot.addEventListener("pointermove", (event) => {
      if (event.pointerType === "mouse") this.show(at(event));
    });
    plot.addEventListener("pointerleave", () => this.show(this.selected));
    plot.addEventListener("click", (event) => this.select(at(event)));
  }

  private key({ altKey, ctrlKey, key, metaKey, target }: PageEvent): void {
    if (altKey || ctrlKey || metaKey || target?.tagName === "INPUT") return;
    const { end } = this.clock;
    if (key === "Escape") this.select(null);
    const by = key === "ArrowLeft" ? -1 : key === "ArrowRight" ? 1 : 0;
    if (by !== 0) this.select(Math.min(end, Math.max(0, (this.selected ?? 0) + (by * end) / 200)));
  }

  private readAddress(): void {
    const at = /^#at=(\d+)$/.exec(this.browser.location.hash)?.[1];
    if (at !== undefined) this.selected = Math.min(Number(at), this.clock.end);
    this.show(this.selected);
  }

  private select(at: number | null): void {
    this.selected = at;
    this.show(at);
    this.browser.location.replace(`#at=${at === null ? "" : Math.round(at)}`);
  }

  private show(at: number | null): void {
    const { clock } = this;
    for (const plot of this.all("[data-end]")) {
      const share = (at ?? -1) / Number(plot.dataset.end);
      plot.classList.toggle("pointed", share >= 0 && share <= 1);
      plot.style.setProperty("--at", `${share * 100}%`);
    }
    const slider = this.one("#moment input");
    const words = at === null ? "select one here, in a picture, or with ← →" : this.momentText(at);
    slider.value = String(((at ?? 0) / clock.end) * 1000);
    slider.setAttribute("aria-valuetext", words);
    this.one("#moment output").textContent = words;
    for (const place of this.all("[data-track]")) {
      const track = clock.tracks[Number(place.dataset.track)] ?? [];
      const [, text] = track.findLast(([from]) => from <= (at ?? -1)) ?? [0, ""];
      place.textContent = at === null ? "" : `${this.momentText(at)}: ${text}`;
    }
  }

  private momentText(at: number): string {
    const days = Math.floor(at / 86_400);
    const hours = Math.floor((at % 86_400) / 3600);
    const minutes = Math.floor((at % 3600) / 60);
    const parts = [
      [days, "d"],
      [hours, "h"],
      [days > 0 ? 0 : minutes, "min"],
    ] as const;
    const span = parts.flatMap(([count, unit]) => (count > 0 ? [`${count} ${unit}`] : []));
    const date =
      this.clock.start === null ? "" : `, ${this.dateText(this.clock.start + at, "moment")}`;
    return `${span.length === 0 ? "0 min" : span.join(" ")}${date}`;
  }

  /** Dates are written in UTC, and shown in the reader's time zone. */
  private localTimes(): void {
    for (const time of this.all("time")) {
      time.textContent = this.dateText(Number(time.dataset.at), time.dataset.form ?? "moment");
    }
    const { timeZone } = new Intl.DateTimeFormat().resolvedOptions();
    for (const place of this.all("[data-zone]")) place.textContent = timeZone;
  }

  private dateText(at: number, form: string): string {
    const day = { weekday: "short", day: "numeric", month: "short" } as const;
    const clock = { hour: "2-digit", minute: "2-digit", hourCycle: "h23" } as const;
    const shown = { day, hour: { weekday: "short", ...clock } as const }[form] ?? {
      ...day,
      ...clock,
    };
    return new Intl.DateTimeFormat("en-GB", shown).format(at * 1000);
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

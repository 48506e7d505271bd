/**
 * The parts of a browser that the page's script uses. TypeScript's own types of the DOM would make `name`, `event` and a
 * thousand other words global in all files, where they hide mistakes.
 */
export interface Browser {
  readonly document: PageElement;
  readonly location: { hash: string; replace(address: string): void };
  readonly history: {
    readonly state: unknown;
    replaceState(state: string | null, unused: "", address: string): void;
  };
  addEventListener(
    type: "hashchange" | "keydown" | "resize" | "beforeprint" | "afterprint",
    listener: (event: PageEvent) => void,
  ): void;
}

export interface PageElement {
  textContent: string | null;
  innerHTML: string;
  /** Of `details`. */
  open: boolean;
  scrollTop: number;
  readonly offsetTop: number;
  readonly clientHeight: number;
  readonly clientWidth: number;
  hidden: boolean;
  value: string;
  readonly dataset: Readonly<Record<string, string | undefined>>;
  readonly style: { setProperty(name: string, value: string): void };
  readonly classList: { toggle(name: string, isOn: boolean): void };
  readonly tagName: string;
  closest(selector: string): PageElement | null;
  focus(): void;
  setPointerCapture(pointer: number): void;
  querySelector(selector: string): PageElement | null;
  querySelectorAll(selector: string): Iterable<PageElement>;
  getBoundingClientRect(): { readonly left: number; readonly width: number };
  setAttribute(name: string, value: string): void;
  addEventListener(
    type: string,
    listener: (event: PageEvent) => void,
    options?: { readonly passive: boolean },
  ): void;
}

export interface PageEvent {
  readonly deltaX: number;
  readonly deltaY: number;
  readonly pointerId: number;
  readonly buttons: number;
  readonly shiftKey: boolean;
  preventDefault(): void;
  readonly clientX: number;
  readonly key: string;
  readonly pointerType: string;
  readonly target: PageElement | null;
  readonly altKey: boolean;
  readonly ctrlKey: boolean;
  readonly metaKey: boolean;
}

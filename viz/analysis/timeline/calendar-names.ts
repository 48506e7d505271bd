const ENGLISH = new Map(
  "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(" ").map((name, i) => [name, i + 1]),
);

/** Where two languages use one abbreviation for different months, the earlier one decides. */
const LANGUAGES =
  "en de fr es pt it nl ru uk pl cs sk sv da nb fi tr hu ro bg el id ca hr sl et lt lv".split(" ");

let abbreviations: Map<string, number> | null = null;

/** The number of a month, from 1, by its abbreviation in the locale of whoever ran journalctl; 0 if it is none. */
export function monthNamed(name: string): number {
  const english = ENGLISH.get(name);
  if (english !== undefined) return english;
  const numbered = /^(?:Thg)?(\d{1,2})[月월]?$/.exec(name);
  if (numbered !== null) return Number(numbered[1]);
  abbreviations ??= allAbbreviations();
  return abbreviations.get(plain(name)) ?? 0;
}

const plain = (name: string): string => name.toLowerCase().replace(/\.$/, "");

/** The C library shortens names in other ways than `Intl` does, so every beginning of a name counts. */
function allAbbreviations(): Map<string, number> {
  const all = new Map([["mrz", 3]]);
  for (const language of LANGUAGES) {
    for (const form of [
      { month: "short" },
      { month: "long" },
      { month: "long", day: "numeric" },
    ] as const) {
      const format = new Intl.DateTimeFormat(language, { ...form, timeZone: "UTC" });
      for (let month = 1; month <= 12; month++) {
        const parts = format.formatToParts(Date.UTC(2000, month - 1, 15));
        const name = plain(parts.find(({ type }) => type === "month")?.value ?? "");
        for (let length = 3; length <= name.length; length++) {
          if (!all.has(name.slice(0, length))) all.set(name.slice(0, length), month);
        }
      }
    }
  }
  return all;
}

/** Whether a word is the name of a weekday, or its beginning, in one of the languages of `monthNamed`. */
export function isWeekday(word: string): boolean {
  const start = plain(word);
  const isIn = (language: string): boolean =>
    (["short", "long"] as const).some((weekday) => {
      const format = new Intl.DateTimeFormat(language, { weekday, timeZone: "UTC" });
      const names = [1, 2, 3, 4, 5, 6, 7].map((day) => format.format(Date.UTC(2000, 0, day)));
      return names.some((name) => plain(name).startsWith(start));
    });
  return start.length >= 2 && LANGUAGES.some(isIn);
}

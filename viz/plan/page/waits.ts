import type { RolloutForecast } from "../../../core/operate/plan/index.js";
import { type Html, plain, tag } from "../../page/index.js";
import { WAITS } from "../rollout-text.js";

/** Draws what hosts wait for until they run the release, as shares of their time. */
export function waitsBar({ waits }: RolloutForecast): Html {
  const shown = waits.filter(({ ppm }) => ppm >= 5_000);
  if (shown.length === 0) return tag("p", { class: "faint" }, "Hosts wait for nothing.");
  const colour = (i: number): string => `background:var(--c${i % 8})`;
  const words = ({ ppm, wait }: (typeof shown)[number]): string =>
    `${WAITS[wait]} ${Math.round(ppm / 10_000)} %`;
  const parts = shown.map((each, i) =>
    tag("b", { style: `${colour(i)};flex:${each.ppm}`, title: words(each) }),
  );
  const key = shown.map((each, i) =>
    tag("span", {}, tag("b", { style: colour(i) }), plain(words(each))),
  );
  return `${tag("div", { class: "split" }, ...parts)}${tag("div", { class: "key" }, ...key)}`;
}

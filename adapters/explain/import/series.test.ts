import * as fc from "fast-check";
import { expect, test } from "vitest";
import { storyOf } from "../../../viz/analysis/incident/index.js";
import { Timeline } from "../../../viz/analysis/timeline/index.js";
import { importTexts } from "./testing/import-texts.js";

const zap = (level: string, message: string, more = "") =>
  `etcd[8]: {"level":"${level}","msg":"${message}"${more}}`;

/** Lines that become facts, and come again and again. */
const FLOODS = [
  ["systemd[1]: Starting check.service - Check...", "systemd[1]: Finished check.service - Check."],
  ["lost leader 91bc3c398fb3c146 at term TERM", "elected leader 91bc3c398fb3c146 at term TERM"].map(
    (text) => zap("info", `raft.node: 8e9e05c52164694d ${text}`),
  ),
  [
    "systemd[1]: Started shop.service - Shop.",
    "systemd[1]: shop.service: Main process exited, code=exited, status=1/FAILURE",
    "systemd[1]: shop.service: Failed with result 'exit-code'.",
  ],
];

const INCIDENTS = [
  [],
  ["kernel: Out of memory: Killed process 7 (java) total-vm:1kB"],
  ["systemd[1]: check.service: Failed with result 'timeout'."],
  [
    zap("fatal", "failed to commit tx", ',"error":"write db: no space left on device"'),
    "systemd[1]: etcd.service: Failed with result 'exit-code'.",
    // A dead process would not go on with its elections.
    "systemd[1]: Started etcd.service - etcd.",
    zap("info", "starting an etcd server", ',"name":"cp-1"'),
  ],
];

const flood = fc.record({
  texts: fc.constantFrom(...FLOODS),
  from: fc.nat(3_000),
  pause: fc.integer({ min: 1, max: 20 }),
  times: fc.integer({ min: 60, max: 150 }),
});
const incident = fc.record({ texts: fc.constantFrom(...INCIDENTS), at: fc.nat(6_000) });

function answerTo(journal: string, factsMax: number) {
  const { header, records } = importTexts({ "cp-1.log": journal }, { factsMax });
  const { sentence, rootCause } = storyOf(Timeline.of(header, records));
  // Of a crash loop, only the number of failures is still known, and not how long each lasted.
  const said = /^shop.* failed (\d+) times/.exec(sentence)?.[1] ?? sentence;
  return { assumed: header.origin.assumed.join(), answer: [said, rootCause.kind, rootCause.hosts] };
}

test("thinning the facts of a large log changes no answer", async () => {
  const floods = fc.uniqueArray(flood, { minLength: 1, selector: ({ texts }) => texts });
  const property = fc.property(floods, incident, (all, one) => {
    const events = all.flatMap(({ texts, from, pause, times }) =>
      Array.from({ length: times }, (_, i) => ({ texts, at: from + i * pause })),
    );
    const journal = [...events, one]
      .sort((a, b) => a.at - b.at)
      .flatMap(({ texts, at }) =>
        texts.map(
          (text, i) => `${17e8 + at}.00000${i} cp-1 ${text.replace("TERM", String(at + 2))}\n`,
        ),
      )
      .join("");
    const [whole, thinned] = [answerTo(journal, Infinity), answerTo(journal, 50)];
    expect(thinned.assumed).toContain("facts that repeat");
    expect(thinned.answer).toEqual(whole.answer);
  });
  await fc.assert(property, { seed: 1, numRuns: 40 });
});

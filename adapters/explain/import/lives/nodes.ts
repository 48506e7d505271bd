import type { Micros } from "../../../../core/kernel/index.js";
import type { Fields } from "../../../../core/view/index.js";
import {
  type Mention,
  OF_THE_SYSTEM,
  type Run,
  type Writer,
  type Writers,
} from "../changes/index.js";
import { type Kept, keptOf } from "../series.js";

/** The first line of a run of one template. A rare template has a run for each line, and a frequent one for each of its longest pauses. */
export interface Sample {
  readonly shape: number;
  readonly text: string;
  readonly run: Run;
  /** Settled times of the run. */
  readonly at: Micros;
  readonly to: Micros;
  /** If false, `at` is only the time of the line before. */
  readonly hasTime: boolean;
}

/** One program on one host. */
export interface Node {
  readonly host: string;
  readonly program: string;
  /** In the order in which they were written. */
  samples: readonly Sample[];
  shapes: ReadonlySet<number>;
  mentions: readonly Mention[];
}

export function sampleOf(run: Run, shape: number, hasTime: boolean): Sample {
  const [at, to] = [run.guess.corrected(run.from), run.guess.corrected(run.to)];
  return { shape, text: run.entry.message, run, at, to, hasTime };
}

/** A fact that quotes a sample. */
export function factOf(kind: string, sample: Sample, data: Fields, at: Micros = sample.at): Kept {
  const { entry, guess, from } = sample.run;
  // The times of a fact are corrected later.
  return keptOf(
    { kind, data, host: entry.host, at: from + at - guess.corrected(from), entry },
    guess,
  );
}

function samplesOf({ series }: Writer): Sample[] {
  const samples = [...series].flatMap(([shape, { runs, hasTime }]) =>
    runs.all.map((run) => sampleOf(run, shape, hasTime)),
  );
  samples.sort((a, b) => a.run.entry.line - b.run.entry.line);
  return firstTime(samples) > lastTime(samples) ? samples.reverse() : samples;
}

export const firstTime = (samples: readonly Sample[]): Micros =>
  samples.find(({ hasTime }) => hasTime)?.at ?? Number.NaN;

const lastTime = (samples: readonly Sample[]): Micros =>
  samples.findLast(({ hasTime }) => hasTime)?.at ?? Number.NaN;

/** Whether two nodes run the same program. Files often have no tag, so they must share a template too. */
export const isSameProgram = (a: Node, b: Node): boolean =>
  a.program === b.program && !a.shapes.isDisjointFrom(b.shapes);

/** The punctuation that its logger writes before a message. */
export function layoutOf({ samples }: Node): string {
  const { original = "", message = "" } = samples.find(({ hasTime }) => hasTime)?.run.entry ?? {};
  const prefix = original.slice(0, Math.max(0, original.indexOf(message.slice(0, 8))));
  return prefix.replace(/\w+|\s/g, "").slice(0, 8);
}

/** The programs without rules, on hosts whose logs lack systemd and the kernel. Those know better when a process ran. */
export function nodesIn(logs: readonly (readonly [string, Writers])[]): Node[] {
  const supervised = new Set(
    logs
      .filter(([, { programs }]) => programs.keys().some((name) => OF_THE_SYSTEM.test(name)))
      .map(([host]) => host),
  );
  const files = logs
    .filter(([host]) => !supervised.has(host))
    .flatMap(([host, { programs, hasRules }]) =>
      [...programs]
        .filter(([, writer]) => !(hasRules && writer.isKnown))
        .map(([program, writer]): Node => {
          const shapes = new Set(writer.series.keys());
          const mentions = [...writer.series.values()].flatMap((series) => [
            ...series.mentions.byNames.values(),
          ]);
          return { host, program, samples: samplesOf(writer), shapes, mentions };
        }),
    )
    .filter(({ samples }) => samples.some(({ hasTime }) => hasTime))
    .sort((a, b) => firstTime(a.samples) - firstTime(b.samples));
  const byHost = new Map<string, Node[]>();
  for (const file of files) {
    // A rotation, or the restart of a container, opens a new file.
    const nodes = byHost.getOrInsert(file.host, []);
    const earlier = nodes.find(
      (node) => isSameProgram(node, file) && lastTime(node.samples) < firstTime(file.samples),
    );
    if (earlier === undefined) nodes.push(file);
    else {
      earlier.samples = earlier.samples.concat(file.samples);
      earlier.mentions = earlier.mentions.concat(file.mentions);
      earlier.shapes = earlier.shapes.union(file.shapes);
    }
  }
  return [...byHost.values()].flat();
}

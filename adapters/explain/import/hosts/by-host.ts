import type { Fields } from "../../../../core/view/index.js";
import type { Finding, Pass } from "../program.js";

/** Rewrites the facts of one host, which it gets in the order of the host's clock. */
export type HostPass = (facts: readonly Finding[]) => readonly Finding[];

/** Applies steps to each host by itself. */
export function byHost(...steps: readonly HostPass[]): Pass {
  return (findings) => {
    const hosts = new Map<string, Finding[]>();
    // A step reads neighbouring facts as neighbouring events, which quoted lines are not.
    const isQuote = ({ kind }: Finding): boolean =>
      /^(?:log\.(?:complaint|changed)|node\.(?:started|ended|missed|lost|back|fenced))$/.test(kind);
    const quotes = findings.facts.filter(isQuote);
    for (const fact of findings.facts) {
      if (isQuote(fact)) continue;
      hosts.getOrInsert(fact.host, []).push(fact);
    }
    const facts = [...hosts.values()].flatMap((own) =>
      steps.reduce<readonly Finding[]>(
        (all, step) => step(all),
        own.sort((a, b) => a.at - b.at),
      ),
    );
    return { ...findings, facts: [...facts, ...quotes] };
  };
}

/** A fact with further or other fields. */
export function amended(fact: Finding, fields: Fields): Finding {
  return { ...fact, data: { ...fact.data, ...fields } };
}

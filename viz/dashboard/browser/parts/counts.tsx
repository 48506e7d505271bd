import type { ReactNode } from "react";
import type { Counts } from "../../../../core/dashboard/index.js";
import { formatCount } from "../../../../core/view/index.js";
import { addressOf, type Query } from "../address.js";
import { STANDINGS, totalOf } from "../words.js";

/** Hosts by their standing. With a filter for the list of hosts, each number is a link. */
export function CountsBar({
  counts,
  filter,
}: {
  counts: Counts;
  filter?: Query | undefined;
}): ReactNode {
  if (totalOf(counts) === 0) return <span className="faint">no hosts</span>;
  const present = STANDINGS.filter((standing) => counts[standing] > 0);
  return (
    <div className="counts">
      <div className="bar">
        {present.map((standing) => (
          <i
            key={standing}
            style={{ flexGrow: counts[standing], background: `var(--${standing})` }}
          />
        ))}
      </div>
      <div className="key">
        {present.map((standing) => {
          const text = `${formatCount(counts[standing])} ${standing}`;
          return (
            <span key={standing}>
              <i style={{ background: `var(--${standing})` }} />
              {filter ? <a href={addressOf("hosts", { ...filter, standing })}>{text}</a> : text}
            </span>
          );
        })}
      </div>
    </div>
  );
}

import { type ReactNode, useState } from "react";
import type {
  Assumptions,
  ForecastAnswer,
  ForecastQuestion,
  GroupView,
  Outlook,
} from "../../../../core/dashboard/index.js";
import type { Micros } from "../../../../core/kernel/index.js";
import type { Range } from "../../../../core/operate/plan/index.js";
import { formatCount } from "../../../../core/view/index.js";
import { Chart } from "../charts/chart.js";
import { banded, lengthOf } from "../charts/series.js";
import { pathOf } from "../client.js";
import { Duration } from "../parts/fields.js";
import { Empty, Notice } from "../parts/layout.js";
import { useAnswer } from "../polling.js";
import { useSession } from "../session.js";
import { hostsText, readDuration, roughly, totalOf } from "../words.js";

function figure(
  { low, middle, high }: Range,
  text: (value: number) => string,
  bound = text,
): ReactNode {
  return (
    <>
      <strong>{text(middle)}</strong>
      {bound(low) !== bound(high) && (
        <small>
          {bound(low)} to {bound(high)}
        </small>
      )}
    </>
  );
}

/** For a forecast without an end. */
function undoneText({ hosts, running }: Outlook["band"]): string {
  if (hosts === 0) return "nothing to do";
  return (running.at(-1)?.low ?? null) === null ? "never" : "perhaps never";
}

/** How far a bad release gets. If it gets nowhere, that is no merit of the halt rules. */
function reach(hosts: Range | null | undefined, heldBy: string | undefined): ReactNode {
  if (!hosts) return <strong>nothing halts it</strong>;
  return (
    <>
      {figure(hosts, hostsText, formatCount)}
      {hosts.high === 0 && heldBy && <small>{heldBy}</small>}
    </>
  );
}

const rowsOf = ({ foundAfter }: Assumptions): Record<string, (outlook: Outlook) => ReactNode> => ({
  "Done after": ({ done, band }) =>
    done ? figure(done, roughly) : <strong>{undoneText(band)}</strong>,
  [`Get a bad release that is noticed after ${roughly(foundAfter)}`]: ({ exposed }) =>
    figure(exposed, hostsText, formatCount),
  "Get a failing release before it halts": ({ exposedUntilHalt, heldBy }) =>
    reach(exposedUntilHalt, heldBy),
  "Get a release that kills hosts after their first check": ({ exposedUntilMissed, heldBy }) =>
    reach(exposedUntilMissed, heldBy),
  "Limited by": ({ limits }) => limits.map((limit) => <p key={limit}>{limit}</p>),
});

type ForecastProps = Omit<ForecastQuestion, "groupId" | "assume"> & { readonly group: GroupView };

/** What the planner expects of a release or a policy. It asks again when the question or the group's policy changes. */
export function Forecast({ group, ...question }: ForecastProps): ReactNode {
  const { hasForecasts } = useSession().overview;
  const [assume, setAssume] = useState<Partial<Assumptions>>({});
  const [attempt, setAttempt] = useState(0);
  const hasHosts = totalOf(group.counts) > 0;
  const { value, error, isCurrent } = useAnswer<ForecastAnswer>(
    hasForecasts && hasHosts ? pathOf("forecast") : null,
    JSON.stringify({ ...question, groupId: group.id, assume }),
    JSON.stringify([group.policy, attempt]),
  );
  if (!hasForecasts) return <Empty>This server makes no forecasts.</Empty>;
  if (!hasHosts) return <Empty>There is no forecast, because the group has no hosts yet.</Empty>;
  const sentence =
    error === null &&
    (value?.proposed ? `With the new policy: ${value.proposed.sentence}` : value?.present.sentence);
  return (
    <div className="forecast">
      <p role="status" className="answer">
        {isCurrent ? sentence : "Computing the forecast…"}
      </p>
      {isCurrent && error !== null && (
        <Notice tone="warn">
          There is no forecast. {error.message}{" "}
          <button type="button" onClick={() => setAttempt(attempt + 1)}>
            Retry
          </button>
        </Notice>
      )}
      {value !== null && error === null && (
        <div aria-busy={!isCurrent}>
          <Outlooks answer={value} />
        </div>
      )}
      {value !== null && (
        <details>
          <summary>What the forecast assumes</summary>
          <ul>
            {value.notes.map((note) => (
              <li key={note}>{note}</li>
            ))}
          </ul>
          <Assumed
            values={{ ...value.assumed, ...assume }}
            onChange={(changed) => setAssume({ ...assume, ...changed })}
          />
        </details>
      )}
    </div>
  );
}

function Outlooks({
  answer: { present, proposed, assumed },
}: {
  answer: ForecastAnswer;
}): ReactNode {
  const { now } = useSession().overview;
  const outlooks = [
    { name: "Present policy", colour: proposed ? "var(--c7)" : "var(--c0)", ...present },
    ...(proposed ? [{ name: "New policy", colour: "var(--c0)", ...proposed }] : []),
  ];
  const length = Math.max(...outlooks.map(({ band }) => lengthOf(band)));
  return (
    <>
      <table>
        <thead>
          <tr>
            <th scope="col">Median, 5–95 %</th>
            {outlooks.map(({ name }) => (
              <th key={name} scope="col">
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {Object.entries(rowsOf(assumed)).map(([heading, cell]) => (
            <tr key={heading}>
              <th scope="row">{heading}</th>
              {outlooks.map((outlook) => (
                <td key={outlook.name}>{cell(outlook)}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {length > 0 && (
        <Chart
          label="Hosts that are expected to run the release"
          from={now}
          to={now + length * 1.03}
          hostsMax={present.band.hosts}
          height={160}
          series={outlooks.map(({ name, colour, band }) => ({
            name,
            colour,
            ...banded(band, now),
          }))}
        />
      )}
    </>
  );
}

function Assumed({
  values,
  onChange,
}: {
  values: Assumptions;
  onChange: (changed: Partial<Assumptions>) => void;
}): ReactNode {
  const { install, reboot, foundAfter } = values;
  // These fields belong to no form, so that a mistake in them doesn't block the change.
  const field = (label: string, initial: Micros, change: (to: Micros) => Partial<Assumptions>) => (
    <Duration
      form="none"
      label={label}
      initial={initial}
      onChange={({ target }) => {
        const duration = readDuration(target.value);
        if (duration !== null) onChange(change(duration));
      }}
    />
  );
  return (
    <>
      <div className="fields">
        {field("Shortest installation", install[0], (to) => ({ install: [to, install[1]] }))}
        {field("Longest installation", install[1], (to) => ({ install: [install[0], to] }))}
      </div>
      <div className="fields">
        {field("Shortest reboot", reboot[0], (to) => ({ reboot: [to, reboot[1]] }))}
        {field("Longest reboot", reboot[1], (to) => ({ reboot: [reboot[0], to] }))}
      </div>
      {field("A bad release is noticed after", foundAfter, (to) => ({ foundAfter: to }))}
    </>
  );
}

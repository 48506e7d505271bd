import { scaleLinear, scaleTime, scaleUtc } from "d3";
import { type ReactNode, useCallback, useState } from "react";
import type { Instant } from "../../../../core/dashboard/index.js";
import { MINUTE } from "../../../../core/kernel/index.js";
import { formatCount } from "../../../../core/view/index.js";
import { dateText } from "../parts/time.js";
import { type Clock, useSession } from "../session.js";

/** From times and numbers of hosts to pixels. */
export interface Scales {
  x(at: Instant): number;
  y(hosts: number): number;
}

export interface Series {
  readonly name: string;
  readonly colour: string;
  /** It is drawn in `currentColor`. */
  draw(scales: Scales): ReactNode;
  /** "" if it has no value then. */
  textAt(at: Instant): string;
}

interface ChartProps {
  readonly label: string;
  readonly from: Instant;
  readonly to: Instant;
  readonly hostsMax: number;
  readonly height: number;
  readonly series: readonly Series[];
  /** The time whose values the key shows, unless the reader points at another. */
  readonly focus?: Instant;
  readonly rules?: readonly { readonly at: Instant; readonly text: string }[];
}

/** How far keys move the cursor, as a share of the width. */
const STEPS: Readonly<Record<string, number>> = {
  ArrowLeft: -0.025,
  ArrowRight: 0.025,
  Home: -1,
  End: 1,
};

const RULE_LABEL_PIXELS = 48;

/** Hosts over time. Its key shows the values at the pointer, or where the arrow keys have moved. */
export function Chart(props: ChartProps): ReactNode {
  const { label, from, hostsMax, height, series, focus, rules = [] } = props;
  const { clock } = useSession();
  const [width, setWidth] = useState(300);
  const [cursor, setCursor] = useState<number | null>(null);
  const measure = useCallback((element: HTMLDivElement) => {
    const observer = new ResizeObserver(() => setWidth(element.clientWidth));
    observer.observe(element);
    return () => observer.disconnect();
  }, []);
  const to = Math.max(props.to, from + MINUTE);
  const left = 12 + 7 * formatCount(hostsMax).length;
  const x = scaleLinear([from, to], [left, width - 1]).clamp(true);
  const y = scaleLinear([0, Math.max(1, hostsMax)], [height - 22, rules.length > 0 ? 20 : 8]);
  const share = scaleLinear([from, to], [0, 1]).clamp(true);
  const times = (clock !== "local" ? scaleUtc : scaleTime)([from / 1_000, to / 1_000], [0, 1])
    .ticks(Math.max(2, width / 120))
    .map((date) => date.getTime() * 1_000)
    .filter((at) => x(at) < width - 24);
  const at = cursor === null ? focus : share.invert(cursor);
  const values = series.map((one) => ({ ...one, text: at === undefined ? "" : one.textAt(at) }));
  const date = dateText(at ?? from, clock);
  const upright = (time: Instant) => (
    <line className="rule" x1={x(time)} x2={x(time)} y1={y(0)} y2={y(hostsMax) - 4} />
  );
  return (
    <figure>
      <div
        ref={measure}
        className="chart"
        role="slider"
        tabIndex={0}
        aria-label={label}
        aria-valuenow={Math.round(100 * share(at ?? from))}
        aria-valuetext={[date, ...values.map(({ name, text }) => `${name} ${text}`)].join("; ")}
        onPointerMove={({ clientX, currentTarget }) =>
          setCursor(share(x.invert(clientX - currentTarget.getBoundingClientRect().left)))
        }
        onPointerLeave={() => setCursor(null)}
        onBlur={() => setCursor(null)}
        onKeyDown={(event) => {
          const step = STEPS[event.key];
          if (step === undefined || event.altKey) return;
          event.preventDefault();
          setCursor(share(at ?? from) + step);
        }}
      >
        <svg width="100%" height={height} aria-hidden="true">
          {y
            .ticks(height / 50)
            .filter(Number.isInteger)
            .map((hosts) => (
              <g key={hosts} transform={`translate(0 ${y(hosts)})`}>
                <line x1={left} x2={width} />
                <text x={left - 6} dy="0.32em" textAnchor="end">
                  {formatCount(hosts)}
                </text>
              </g>
            ))}
          {times.map((time) => (
            <text key={time} x={x(time)} y={height - 5} textAnchor="middle">
              {tickText(time, clock)}
            </text>
          ))}
          {series.map(({ name, colour, draw }) => (
            <g key={name} style={{ color: colour }}>
              {draw({ x, y })}
            </g>
          ))}
          {rules
            .filter((rule) => rule.at >= from && rule.at <= to)
            .map((rule, index, all) => (
              <g key={rule.text}>
                {upright(rule.at)}
                {all
                  .slice(0, index)
                  .every((other) => Math.abs(x(other.at) - x(rule.at)) > RULE_LABEL_PIXELS) && (
                  <text
                    x={Math.min(x(rule.at), width - RULE_LABEL_PIXELS / 2)}
                    y={11}
                    textAnchor="middle"
                  >
                    {rule.text}
                  </text>
                )}
              </g>
            ))}
          {cursor !== null && upright(share.invert(cursor))}
        </svg>
        {cursor !== null && <small>{date}</small>}
      </div>
      <figcaption className="key">
        {values.map(({ name, colour, text }) => (
          <span key={name}>
            <i style={{ background: colour }} />
            {name}
            {text && ":"} <b>{text}</b>
          </span>
        ))}
      </figcaption>
    </figure>
  );
}

function tickText(at: Instant, clock: Clock): string {
  const time = dateText(at, clock, at % MINUTE === 0 ? "%H:%M" : "%H:%M:%S");
  return time === "00:00" ? dateText(at, clock, "%-d %b") : time;
}

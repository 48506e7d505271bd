/** `Intl` and `Temporal` read the clock without `Date`. */
import { replace, turn } from "../../runtime/index.js";

/** The part of Temporal that is used. Node's types don't declare it. */
interface TemporalApi {
  readonly Now: object;
  readonly Instant: {
    fromEpochMilliseconds(ms: number): {
      toZonedDateTimeISO(
        zone: unknown,
      ): Record<`toPlain${"Date" | "DateTime" | "Time"}`, () => unknown>;
    };
  };
}

type When = Date | number | undefined;

function installIntl(): void {
  const { prototype } = Intl.DateTimeFormat;
  const orNow = (when: When): When =>
    when === undefined && turn.process !== null ? Date.now() : when;
  const { formatToParts } = prototype;
  prototype.formatToParts = function (when?: When) {
    return formatToParts.call(this, orNow(when));
  };
  // `format` is a getter that returns a bound function.
  const bind = Object.getOwnPropertyDescriptor(prototype, "format")?.get;
  Object.defineProperty(prototype, "format", {
    get() {
      const format = bind?.call(this);
      return (when: When): string => format(orNow(when));
    },
  });
}

function installTemporal(): void {
  const temporal = Reflect.get(globalThis, "Temporal") as TemporalApi | undefined;
  if (temporal === undefined) return;
  const { Now, Instant } = temporal;
  const zoned = (ms: number, zone: unknown = Intl.DateTimeFormat().resolvedOptions().timeZone) =>
    Instant.fromEpochMilliseconds(ms).toZonedDateTimeISO(zone);
  replace(Now, "instant", ({ wallMs }) => Instant.fromEpochMilliseconds(wallMs));
  replace(Now, "zonedDateTimeISO", ({ wallMs }, zone: unknown) => zoned(wallMs, zone));
  for (const kind of ["Date", "DateTime", "Time"] as const) {
    replace(Now, `plain${kind}ISO`, ({ wallMs }, zone: unknown) =>
      zoned(wallMs, zone)[`toPlain${kind}`](),
    );
  }
}

export function installCalendars(): void {
  installIntl();
  installTemporal();
}

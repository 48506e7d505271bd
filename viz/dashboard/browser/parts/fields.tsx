import { type ComponentProps, type ReactNode, useId } from "react";
import { DAY, type Micros } from "../../../../core/kernel/index.js";
import { exactDuration } from "../../../../core/view/index.js";
import { readDuration } from "../words.js";

// Fields keep their own values, so that polling never overwrites what somebody types. The browser validates them.

interface Labelled {
  readonly label: string;
  readonly hint?: string | undefined;
}

function useLabel({ label, hint }: Labelled, control: (ties: object) => ReactNode): ReactNode {
  const id = useId();
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      {control({ id, "aria-describedby": hint && `${id}hint` })}
      {hint && <small id={`${id}hint`}>{hint}</small>}
    </div>
  );
}

type FieldProps = Labelled & ComponentProps<"input">;

export function Field({ label, hint, ...rest }: FieldProps): ReactNode {
  return useLabel({ label, hint }, (ties) => (
    <input autoComplete="off" autoCapitalize="off" spellCheck={false} {...ties} {...rest} />
  ));
}

export function Lines({ label, hint, ...rest }: Labelled & ComponentProps<"textarea">): ReactNode {
  return useLabel({ label, hint }, (ties) => (
    <textarea rows={2} spellCheck={false} {...ties} {...rest} />
  ));
}

type Option = string | readonly [value: string, text: string];

export function Choice({
  label,
  hint,
  options,
  ...rest
}: Labelled & ComponentProps<"select"> & { options: readonly Option[] }): ReactNode {
  const pairs = options.map((option) => (typeof option === "string" ? [option, option] : option));
  return useLabel({ label, hint }, (ties) => (
    <select {...ties} {...rest}>
      {pairs.map(([value, text]) => (
        <option key={value} value={value}>
          {text}
        </option>
      ))}
    </select>
  ));
}

/** The service takes no longer one. */
const DURATION_MAX: Micros = 3_653 * DAY;

/** Tells the browser what is wrong with the value of a `Duration`, if anything. */
export function checkDuration(input: HTMLInputElement, isPositive = false): void {
  const duration = readDuration(input.value);
  let expected: string | null = null;
  if (duration === null) expected = "a duration such as 15 min, 2 hours or 1 d";
  else if (duration > DURATION_MAX) expected = "at most 10 years";
  else if (duration === 0 && isPositive) expected = "a duration above zero";
  input.setCustomValidity(expected === null ? "" : `Found "${input.value}"; expected ${expected}.`);
}

type DurationProps = FieldProps & { readonly initial: Micros; readonly isPositive?: boolean };

export function Duration({ initial, isPositive, ...rest }: DurationProps): ReactNode {
  return (
    <Field
      required
      defaultValue={exactDuration(initial)}
      onInput={({ currentTarget }) => checkDuration(currentTarget, isPositive)}
      {...rest}
    />
  );
}

export function textIn(form: FormData, name: string): string {
  return String(form.get(name) ?? "").trim();
}

export function linesIn(form: FormData, name: string): string[] {
  return textIn(form, name)
    .split(/\s*\n\s*/)
    .filter(Boolean);
}

/** A random UUID. Browsers offer `randomUUID` only over HTTPS and on loopback. */
export function newId(): string {
  const digit = () => ((crypto.getRandomValues(new Uint8Array(1))[0] ?? 0) % 16).toString(16);
  return "xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx".replace(/x/g, digit);
}

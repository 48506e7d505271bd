import { type ComponentProps, type ReactNode, useId } from "react";
import type { Micros } from "../../../../core/kernel/index.js";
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

export function Duration({ initial, ...rest }: FieldProps & { initial: Micros }): ReactNode {
  const check = (input: HTMLInputElement) => {
    const problem = `Found "${input.value}"; expected a duration such as 15 min, 2 h or 1 d.`;
    input.setCustomValidity(readDuration(input.value) === null ? problem : "");
  };
  return (
    <Field
      required
      defaultValue={exactDuration(initial)}
      onInput={({ currentTarget }) => check(currentTarget)}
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

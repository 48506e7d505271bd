/**
 * The words that stand for `{key}` and `{value}`. Each has the number of its execution and its role, so a view shows by itself
 * which execution has written what.
 */

export const EXECUTIONS_MAX = 9999;

/** Some applications change the case of a title or a slug. */
const WORD = /[kv]q(\d{4})(\d\d)/gi;
const ROLE = /\{([kv])(\d\d)\}/g;

/** Two requests that differ only in their `{value}`. */
export type Twin = "A" | "B";

const digits = (number: number, count: number): string => String(number).padStart(count, "0");

export const keyOf = (execution: number): string => `kq${digits(execution, 4)}00`;

export const valueFor = (execution: number, step: number, twin: Twin): string =>
  `vq${digits(execution, 4)}${digits(2 * step + (twin === "A" ? 1 : 2), 2)}`;

/** The executions whose words a text has. */
export const executionsIn = (text: string): Set<number> =>
  new Set([...text.matchAll(WORD)].map(([, execution]) => Number(execution)));

/** Replaces the words of an execution by roles such as `{v01}`, which are equal in all executions, and other words by `{other}`. */
export const withRoles = (text: string, execution: number): string =>
  text.replace(WORD, (word, number, role) =>
    Number(number) === execution ? `{${word[0]?.toLowerCase()}${role}}` : "{other}",
  );

export const rolesIn = (text: string): string[] => text.match(ROLE) ?? [];

/** The inverse of `withRoles`. */
export const withWords = (text: string, execution: number): string =>
  text.replace(ROLE, (_, letter, role) => `${letter}q${digits(execution, 4)}${role}`);

/**
 * `$PWD` in a line of a Procfile. A program needs an absolute path, but a scenario must not have one, because its log may run again in
 * another checkout. So the scenario has a relative path between two marks, which is valid as it is, and a process gets the absolute one.
 */

import { relative, resolve } from "node:path";

const MARKED = /\.\/\/\/(.+?)\/\/\/\./g;

const marked = (path: string): string => `.///${path || "."}///.`;

/** The value of `$PWD` while a line is read. */
export const MARKED_PWD = marked(".");

/** Lets each `$PWD` in a text keep its meaning when the shell goes to another folder. */
export const withPwdMoved = (text: string, from: string, to: string): string =>
  text.replace(MARKED, (_, path: string) => marked(relative(to, resolve(from, path))));

/** A text with plain relative paths in place of the marked ones. */
export const withPlainPwd = (text: string): string => text.replace(MARKED, "$1");

/** An argument or a variable, as a process that starts in `folder` gets it. */
export function withRealPwd(text: string, folder: string): string {
  return text.replace(MARKED, (_, path: string) => resolve(folder, path));
}

import { nearest } from "../../sim/scenario/index.js";

/**
 * JavaScript does not notice a misspelt option, and the test would then pass without what its author has asked for.
 *
 * @param call - the function that has got the options, such as `check`
 * @param known - an object, so that the compiler notices a missing name
 * @throws TypeError if `options` has another key
 */
export function refuseUnknownOptions<Options extends object>(
  call: string,
  options: Options,
  known: Readonly<Record<keyof NoInfer<Options>, true>>,
): void {
  const names = Object.keys(known);
  const unknown = Object.keys(options).find((key) => !names.includes(key));
  if (unknown === undefined) return;
  const meant = nearest(unknown, names);
  const advice = meant === null ? `expected ${names.join(", ")}` : `did you mean ${meant}?`;
  throw new TypeError(`${call}: there is no option ${unknown}; ${advice}`);
}

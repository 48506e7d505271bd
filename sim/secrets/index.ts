/**
 * The one place that recognises secrets in a text: by their name in any syntax, by their place in a command, a statement or a URL, and
 * by their shape. Text from outside passes through here before Orrery prints or stores it:
 *
 *     withoutSecrets("{ user: 'shop', password: 'hunter2' }"); // { user: 'shop', password: '[secret]' }
 *
 * Values that are known to be secret, such as those of `.env`, get references instead. See `sim/scenario/dotenv`.
 */
export { isRandom, MaskedCommands } from "./commands.js";
export { ContinuedSecrets } from "./continued.js";
export { replaceSecrets, withoutSecrets } from "./mask.js";
export { MASK, replaceSpans } from "./span.js";
export { withoutUrlSecrets } from "./urls.js";

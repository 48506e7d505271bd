/** The forms in which a program may show a secret value: its secret parts alone, and each of these escaped or encoded. */

/** Each has a group for the part. Their names, and those below, are in the references of saved commands. */
const PARTS: Readonly<Record<string, RegExp>> = {
  // A URL, or a DSN of Go's drivers. A password that repeats the scheme or the user, such as `postgres`, is a word of any output.
  password: /(?:^|(\w{1,20}):\/\/)([^\s:/@]*):(?!\/\/|\1@|\2@)(?<part>[^\s/]+|[^\s@]+)@/g,
  login: /:\/\/(?<part>[^\s/]+)@/g,
  token: /\b(?:Bearer|Basic|Token) +(?<part>\S+)/gi,
  // A query, a connection string, or the JSON or YAML of a secret's file.
  field: /(?:pass(?:word|wd)?|pwd|secret|token|key|sig)["']? ?[=:] ?["']?(?<part>[^\s"'&;,]+)/gi,
  // A request keeps the slash that tells HTTP from Redis.
  path: /^\/(?<part>.+)/g,
};

const percent = (character: string): string =>
  `%${character.charCodeAt(0).toString(16).toUpperCase()}`;
const unicode = (character: string): string =>
  `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
const inJson = (text: string): string => JSON.stringify(text).slice(1, -1);
const inStrictUrl = (text: string): string => encodeURIComponent(text).replace(/[!'()*]/g, percent);
const inHtml = (text: string, quote: string, apostrophe: string): string =>
  text
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replaceAll(">", "&gt;")
    .replaceAll('"', quote)
    .replaceAll("'", apostrophe);

/** Languages differ in what they escape. */
const ESCAPES: Readonly<Record<string, (text: string) => string>> = {
  url: encodeURIComponent,
  "url-strict": inStrictUrl,
  "url-python": (text) => inStrictUrl(text).replaceAll("%2F", "/"),
  "url-whole": encodeURI,
  // The client leaves a name in braces as it is, when it fills in a form.
  "url-names": (text) => encodeURIComponent(text).replace(/%7B([\w.-]+)%7D/g, "{$1}"),
  form: (text) => new URLSearchParams({ "": text }).toString().slice(1),
  "form-strict": (text) => inStrictUrl(text).replaceAll("%20", "+"),
  json: inJson,
  "json-python": (text) => inJson(text).replace(/[^ -~]/g, unicode),
  "json-go": (text) => inJson(text).replace(/[<>&]/g, unicode),
  "json-php": (text) => inJson(text).replaceAll("/", "\\/"),
  quoted: (text) => inJson(text).replaceAll('\\"', '"'),
  html: (text) => inHtml(text, "&quot;", "&#39;"),
  "html-python": (text) => inHtml(text, "&quot;", "&#x27;"),
  "html-go": (text) => inHtml(text, "&#34;", "&#39;"),
  hex: (text) => Buffer.from(text).toString("hex"),
  // The client reads the replies of Redis so.
  latin1: (text) => Buffer.from(text).toString("latin1"),
};

/** The suffix of a reference, and the text. */
type Form = readonly [suffix: string, text: string];

/**
 * Within a longer text, as in Basic authentication, base64 depends on the number of bytes before the value. The characters at
 * both ends also have bits of its neighbours, so they are left out, unless the text ends there.
 */
function inBase64(text: string): Form[] {
  const bytes = Buffer.from(text);
  return (["base64", "base64url"] as const).flatMap((encoding) =>
    [0, 1, 2].flatMap((before): Form[] => {
      const whole = Buffer.concat([Buffer.alloc(before), bytes]).toString(encoding);
      const [start, end] = [
        Math.ceil((before * 4) / 3),
        Math.floor(((before + bytes.length) * 4) / 3),
      ];
      const suffix = `.${encoding}${before === 0 ? "" : `-${before}`}`;
      return [
        [suffix, whole.slice(start)],
        [`${suffix}-inner`, whole.slice(start, end)],
      ];
    }),
  );
}

function partsOf(value: string): Form[] {
  return Object.entries(PARTS).flatMap(([name, pattern]) =>
    [...value.matchAll(pattern)].flatMap(({ groups }, i): Form[] => {
      const [suffix, part = ""] = [`.${name}${i === 0 ? "" : i + 1}`, groups?.part];
      const decoded = part.replace(/(?:%[\da-f]{2})+/gi, (escaped) =>
        Buffer.from(escaped.replaceAll("%", ""), "hex").toString(),
      );
      return [
        [suffix, part],
        [`${suffix}.decoded`, decoded],
      ];
    }),
  );
}

/** All forms of a value, itself first. Many are equal. @param lengthMin - of the value and of a part */
export function formsOf(value: string, lengthMin: number): Form[] {
  // The buffer replaces lone surrogates, at which the encoding of URLs would throw.
  const whole: Form = ["", Buffer.from(value).toString()];
  const plain = [whole, ...partsOf(whole[1])].filter(([, text]) => text.length >= lengthMin);
  const encoded = plain.flatMap(([part, text]) =>
    [
      ...Object.entries(ESCAPES).map(([name, escaped]): Form => [`.${name}`, escaped(text)]),
      ...inBase64(text),
    ].map(([suffix, form]): Form => [part + suffix, form]),
  );
  return [...plain, ...encoded];
}

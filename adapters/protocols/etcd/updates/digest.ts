const FORMS = {
  sha1: { hex: /^[0-9a-f]{40}$/i, base64: /^[A-Za-z0-9+/]{27}=$/ },
  sha256: { hex: /^[0-9a-f]{64}$/i, base64: /^[A-Za-z0-9+/]{43}=$/ },
};

/** Reads a hash in hex or in base64, and writes it in one of them. Returns null if it is neither. */
export function digestIn(
  encoding: "hex" | "base64",
  kind: keyof typeof FORMS,
  text: string,
): string | null {
  const given = (["hex", "base64"] as const).find((form) => FORMS[kind][form].test(text));
  return given === undefined ? null : Buffer.from(text, given).toString(encoding);
}

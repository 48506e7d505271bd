import { KEY_ROWS, POLICY_KEYS } from "../keys.js";

/** The page is written by hand up to this line. */
const MARK = "<!-- `npm run docs:policy` writes the rest from sim/scenario/policy/keys.ts. -->";

/** Returns docs/reference/policy.md with the current keys. */
export function policyPage(page: string): string {
  const sections = Object.entries(POLICY_KEYS).flatMap(([title, rows]) => [
    `## ${title}`,
    rows
      .map(
        ({ key, means, usual }) => `- \`${key}\`: ${means}.${usual ? ` Default: ${usual}.` : ""}`,
      )
      .join("\n"),
  ]);
  const ofService = KEY_ROWS.flatMap(({ key, service }) => {
    if (!service) return [];
    return service === key ? `\`${key}\`` : `\`${key}\` (\`${service}\`)`;
  });
  const parts = [
    MARK,
    ...sections,
    "## In the update service",
    `The service reads no policy file. Each of its groups has a policy with these keys, some under another name: ${ofService.join(", ")}.`,
  ];
  return `${page.split(MARK)[0]}${parts.join("\n\n")}\n`;
}

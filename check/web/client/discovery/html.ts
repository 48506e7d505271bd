/** The links and the forms of a page. */
import { type DefaultTreeAdapterTypes, parse } from "parse5";
import { type Proposal, sampleOf } from "./proposal.js";

type Element = DefaultTreeAdapterTypes.Element;

/** A longer page is data, and its forms come first. */
const PAGE_LENGTH_MAX = 500_000;
/** Such a field is a token even if two visits get the same value. */
const TOKEN = /csrf|xsrf|token|nonce/i;
/** The names that a request can have in braces. */
const NAME = /^[A-Za-z_][\w.-]*$/;

function elementsIn(root: DefaultTreeAdapterTypes.ParentNode): Element[] {
  const [found, stack]: [Element[], DefaultTreeAdapterTypes.ChildNode[]] = [
    [],
    root.childNodes.toReversed(),
  ];
  for (let node = stack.pop(); node !== undefined; node = stack.pop()) {
    if (!("tagName" in node)) continue;
    found.push(node);
    for (const child of node.childNodes.toReversed()) stack.push(child);
  }
  return found;
}

const attribute = ({ attrs }: Element, name: string): string | undefined =>
  attrs.find((each) => each.name === name)?.value;

/** Undefined for a link to another site. */
export function localPath(link: string, page: string): string | undefined {
  const base = `http://localhost${page}`;
  if (!URL.canParse(link, base)) return undefined;
  const { protocol, hostname, pathname, search } = new URL(link, base);
  return /^https?:$/.test(protocol) && /^(?:localhost|127\.0\.0\.1)$/.test(hostname)
    ? pathname + search
    : undefined;
}

/** What a browser would send for a control that a user has filled in; undefined for nothing. */
function sentBy(control: Element, name: string): unknown {
  const [type = "", value] = [
    attribute(control, "type")?.toLowerCase(),
    attribute(control, "value"),
  ];
  if (control.tagName === "select") {
    const options = elementsIn(control).filter(({ tagName }) => tagName === "option");
    return options
      .map((each) => attribute(each, "value") ?? Object(each.childNodes[0]).value)
      .find(Boolean);
  }
  if (type === "hidden" && TOKEN.test(name) && NAME.test(name)) return `{${name}}`;
  if (/^(?:hidden|submit|radio)$/.test(type) || control.tagName === "button") return value ?? "";
  if (type === "checkbox")
    return attribute(control, "required") === undefined ? undefined : (value ?? "on");
  if (/^(?:file|reset|button|image)$/.test(type)) return undefined;
  if (type === "datetime-local") return "2030-01-01T12:00";
  if (type === "time") return "12:00";
  // Rails and PHP write note[title].
  const sample = sampleOf(
    name.replace(/^.*\[(\w+)\]$/, "$1"),
    type === "" || type === "text" ? "" : type,
  );
  return Array.isArray(sample) || typeof sample === "boolean" ? sampleOf("") : sample;
}

function proposalOf(form: Element, page: string): Proposal[] {
  const path = localPath(attribute(form, "action") ?? "", page);
  if (path === undefined || attribute(form, "method")?.toLowerCase() !== "post") return [];
  const fields = new Map<string, unknown>();
  const hidden: string[] = [];
  for (const control of elementsIn(form)) {
    const name = attribute(control, "name");
    const isControl =
      /^(?:input|textarea|select|button)$/.test(control.tagName) &&
      attribute(control, "disabled") === undefined;
    if (!isControl || !name || fields.get(name) !== undefined) continue;
    fields.set(name, sentBy(control, name));
    const isHidden = attribute(control, "type")?.toLowerCase() === "hidden";
    if (isHidden && fields.get(name) && !TOKEN.test(name) && NAME.test(name)) hidden.push(name);
  }
  // Such a form changes or removes an entry.
  if (/^(?:put|patch|delete)$/i.test(`${fields.get("_method")}`)) return [];
  return [
    {
      origin: `the form at ${page}`,
      method: "POST",
      path,
      encoding: "form",
      fields: Object.fromEntries(fields),
      page,
      hidden,
    },
  ];
}

/** A hidden field that has another value at a second visit is a token, whatever its name. @param again - the forms of that visit */
export function withTokens(form: Proposal, again: readonly Proposal[]): Proposal {
  const twin = again.find((other) => keyOf(other) === keyOf(form)) ?? form;
  const tokens = (form.hidden ?? []).filter((name) => twin.fields[name] !== form.fields[name]);
  const fields = Object.fromEntries(tokens.map((name) => [name, `{${name}}`]));
  return { ...form, fields: { ...form.fields, ...fields } };
}

/** Equal for the same form on several pages. */
export const keyOf = ({ path, fields }: Proposal): string =>
  `${path.replace(/\?.*/, "")} ${Object.keys(fields)}`;

/** @param page - the path of the page */
export function readPage(html: string, page: string): { links: string[]; forms: Proposal[] } {
  const elements = elementsIn(parse(html.slice(0, PAGE_LENGTH_MAX)));
  const tagged = (name: string): Element[] => elements.filter(({ tagName }) => tagName === name);
  return {
    links: tagged("a").flatMap((link) => localPath(attribute(link, "href") ?? "", page) ?? []),
    forms: tagged("form").flatMap((form) => proposalOf(form, page)),
  };
}

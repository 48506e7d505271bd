/** Reads the body of a view as a tree of objects, lists and plain values, be it JSON, HTML or text. */
import { type DefaultTreeAdapterTypes, parse } from "parse5";

type Element = DefaultTreeAdapterTypes.Element;

/** Deeper markup could overflow the stack, and is read as text. */
const DEPTH_MAX = 60;
const UNSEEN = /^(?:head|script|style|template|noscript|svg)$/;
/** Even a single one is an item of a list. */
const ITEM = /^(?:li|tr|option|article)$/;
const CELL = /^t[dh]$/;
/** Of rows in turns, of the chosen item, and of layouts. They would give an item another path in each place. */
const STYLING = /^(?:odd|even|first|last|active|row\d*|col(?:-.*)?)$|\d/;

export function documentOf(body: string): unknown {
  if (/^\s*[{["]/.test(body)) {
    try {
      return JSON.parse(body);
    } catch {
      // It is a text that begins with a bracket, or has a JSON value in each line.
    }
  }
  if (/^\s*<[!a-z?]/i.test(body)) {
    const root = parse(body).childNodes.find(isElement);
    const page = root?.childNodes.filter(isElement).at(-1);
    return page === undefined ? [] : treeOf(page, 0);
  }
  // A reply of Redis has lines that only give lengths.
  return body.split(/\r?\n/).filter((line) => !/^\s*$|^[$*]\d+$/.test(line));
}

const isElement = (node: DefaultTreeAdapterTypes.ChildNode): node is Element => "tagName" in node;

const attribute = ({ attrs }: Element, name: string): string | undefined =>
  attrs.find((each) => each.name === name)?.value;

/** The field's name, or its first class, or its tag. That is also what `--ignore` takes. */
function nameOf(element: Element): string {
  const classes = attribute(element, "class")?.split(/\s+/) ?? [];
  const own = ITEM.test(element.tagName) ? [] : classes.filter((each) => !STYLING.test(each));
  return (attribute(element, "name") || own[0] || element.tagName).replaceAll(".", "-");
}

const isSeen = (element: Element): boolean =>
  !UNSEEN.test(element.tagName) && attribute(element, "type") !== "hidden";

/** The texts within an element, the outer ones first. It needs no stack. */
function textWithin(element: Element): string {
  const nodes = [...element.childNodes];
  for (const node of nodes)
    if (isElement(node) && isSeen(node)) for (const child of node.childNodes) nodes.push(child);
  return textOf(nodes);
}

const textOf = (nodes: Element["childNodes"]): string =>
  nodes
    .map((node) => ("value" in node ? node.value : ""))
    .join(" ")
    .trim();

/** What a reader sees of an element. The cells of a row are told apart by their place. */
function treeOf(element: Element, depth: number): unknown {
  if (element.tagName === "input") {
    const isChoice = /^(?:checkbox|radio)$/.test(attribute(element, "type") ?? "");
    return isChoice ? attribute(element, "checked") !== undefined : attribute(element, "value");
  }
  if (depth >= DEPTH_MAX) return textWithin(element) || undefined;
  const children = element.childNodes.filter(isElement).filter(isSeen);
  const text = textOf(element.childNodes);
  if (children.length === 0) return text || undefined;
  const groups = Map.groupBy(children, (child, place) =>
    CELL.test(child.tagName) ? `cell-${place + 1}` : nameOf(child),
  );
  const fields = [...groups].map(([name, group]) => {
    const trees = group.map((child) => treeOf(child, depth + 1));
    return [name, trees.length > 1 || ITEM.test(name) ? trees : trees[0]];
  });
  // A nameless field has the path of its object, so a text keeps its path if it gets a sibling.
  return Object.fromEntries([...fields, ["", text || undefined]]);
}

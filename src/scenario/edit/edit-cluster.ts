import { isMap, isScalar, isSeq, type Document, type YAMLMap, type YAMLSeq } from "yaml";
import { err, ok, type InputError, type Result } from "../../base/index.ts";
import { flowText } from "./flow-text.ts";
import { valueAtPath, type Path } from "../parse/source-location.ts";
import { withLineEndsOf } from "./yaml-edit.ts";
import { readYaml, type YamlText } from "../parse/yaml-text.ts";

/**
 * The result of a text edit that adds, removes or positions a node. Edits preserve comments and formatting. The new
 * text is validated only when it is loaded, so a fault that names a removed node is reported then.
 */
type Edited = Result<string, readonly InputError[]>;

/** The default number of nodes in a store. The default for a service follows. */
const USUAL_NODES = 3;
const USUAL_REPLICAS = 1;

/**
 * The programs whose options are written next to `replicas`. They are listed here so that the editor does not depend on
 * the program registry.
 */
const SERVICES: readonly unknown[] = [undefined, "service", "load-balancer", "cache", "queue", "stream"];

/** Adds a replica with the next unused name. `system` selects the system and defaults to the first one. */
export function addNode(text: string, file: string, system?: string): Edited {
  return editDocument(text, file, (yaml) => {
    const all = systemsIn(yaml);
    const found = system === undefined ? all[0] : all.find(({ prefix }) => prefix === system);
    if (found === undefined) {
      const known = all.map(({ prefix }) => prefix);
      return refuse(file, `there is no system "${system}"`, known);
    }
    const { names, isList } = found;
    return ok(withNodes(yaml, found, isList ? [...names, freeName(found)] : names.length + 1));
  });
}

/**
 * Removes a replica. Removing the last numbered replica decrements the count. Removing any other turns the count into a
 * list of names.
 */
export function removeNode(text: string, file: string, name: string): Edited {
  return editDocument(text, file, (yaml) => {
    const all = systemsIn(yaml);
    const system = all.find(({ names }) => names.includes(name));
    if (system === undefined) {
      const known = all.flatMap(({ names }) => names);
      return refuse(file, `there is no replica "${name}"`, known);
    }
    const { names, prefix, isList } = system;
    if (names.length === 1) return refuse(file, "a cluster has at least one node");
    const rest = names.filter((other) => other !== name);
    const isNumbered = rest.every((other, index) => other === `${prefix}${index + 1}`);
    const less = withNodes(yaml, system, isNumbered && !isList ? rest.length : rest);
    return editDocument(less, file, (again) => ok(withoutView(again, name)));
  });
}

/** Sets a node's position in the topology view, as fractions of its width and height from the top left corner. */
export function placeNode(
  text: string,
  file: string,
  name: string,
  [x, y]: readonly [number, number],
): Edited {
  return editDocument(text, file, (yaml) => {
    const view = viewOf(yaml);
    const positions = { ...asRecord(view["positions"]), [name]: [share(x), share(y)] };
    return ok(withView(yaml, { ...view, positions }));
  });
}

/** Removes all stored node positions, which restores the automatic layout. */
export function forgetPlaces(text: string, file: string): Edited {
  return editDocument(text, file, (yaml) => {
    const { positions: _, ...view } = viewOf(yaml);
    return ok(withView(yaml, view));
  });
}

function editDocument(text: string, file: string, change: (yaml: YamlText) => Edited): Edited {
  const yaml = readYaml(text, file);
  if (!yaml.ok) return yaml;
  return isMap(yaml.value.document.contents) ? change(yaml.value) : refuse(file, "a scenario is a map");
}

function refuse(file: string, problem: string, accepted: readonly string[] = []): Edited {
  return err([{ file, line: 0, column: 0, problem, ...(accepted.length === 0 ? {} : { accepted }) }]);
}

/** The replicas of a system, as written in the scenario. */
interface SystemText {
  /** The path of the replica count or the list of names. */
  readonly path: Path;
  /** The prefix of numbered nodes: the system's name, or `n`. */
  readonly prefix: string;
  readonly names: readonly string[];
  /** Whether the scenario lists the replicas by name instead of giving a count. */
  readonly isList: boolean;
}

function systemsIn({ data }: YamlText): SystemText[] {
  const services = Object.keys(asRecord(valueAtPath(data, ["services"])));
  const places: readonly { readonly path: Path; readonly prefix: string }[] =
    services.length === 0
      ? [{ path: ["cluster"], prefix: "n" }]
      : services.map((name) => ({ path: ["services", name], prefix: name }));
  return places.map(({ path, prefix }) => {
    const isService = services.length > 0 && SERVICES.includes(valueAtPath(data, [...path, "program"]));
    const place = [...path, isService ? "replicas" : "nodes"];
    const nodes = valueAtPath(data, place) ?? (isService ? USUAL_REPLICAS : USUAL_NODES);
    const count = Math.min(Number(nodes) || 0, 2_000);
    const isList = Array.isArray(nodes);
    const names = isList
      ? nodes.map(String)
      : Array.from({ length: count }, (_, index) => `${prefix}${index + 1}`);
    return { path: place, prefix, names, isList };
  });
}

function freeName({ names, prefix }: SystemText): string {
  let number = names.length + 1;
  while (names.includes(`${prefix}${number}`)) number++;
  return `${prefix}${number}`;
}

const share = (value: number): number => Math.round(Math.min(1, Math.max(0, value)) * 1_000) / 1_000;

/**
 * Sets the replicas of a system. Replaces a count or a flow sequence directly in the text, and otherwise reserializes
 * the YAML document.
 */
function withNodes(yaml: YamlText, { path }: SystemText, nodes: number | readonly string[]): string {
  const before: unknown = yaml.document.getIn(path, true);
  if (isScalar(before) || (isSeq(before) && before.flow === true))
    return replaceRange(yaml, before, flowText(nodes));
  yaml.document.setIn(path, isSeq(before) ? keepItems(yaml.document, before, nodes) : nodes);
  return written(yaml);
}

/** Updates a sequence, reusing the YAML nodes of the remaining items to preserve their comments. */
function keepItems(document: Document, before: YAMLSeq, nodes: number | readonly string[]): unknown {
  if (typeof nodes === "number") return document.createNode(nodes);
  const known = new Map(before.items.map((item) => [isScalar(item) ? String(item.value) : "", item]));
  before.items = nodes.map((name) => known.get(name) ?? document.createNode(name));
  return before;
}

function viewOf({ data }: YamlText): Record<string, unknown> {
  return asRecord(valueAtPath(data, ["view"]));
}

function withoutView(yaml: YamlText, name: string): string {
  const { selected, positions, ...rest } = viewOf(yaml);
  const places = Object.fromEntries(Object.entries(asRecord(positions)).filter(([other]) => other !== name));
  const isNamed = selected === name || Object.hasOwn(asRecord(positions), name);
  if (!isNamed) return yaml.text;
  return withView(yaml, {
    ...(selected === undefined || selected === name ? {} : { selected }),
    ...rest,
    ...(Object.keys(places).length === 0 ? {} : { positions: places }),
  });
}

/**
 * Writes `view` on a single line, at its current location or at the end of the scenario. Removes the key if `view` is
 * empty.
 */
function withView(yaml: YamlText, view: Record<string, unknown>): string {
  const { document, text } = yaml;
  const root = document.contents as YAMLMap;
  const pair = root.items.find(({ key }) => isScalar(key) && key.value === "view");
  const isEmpty = Object.keys(view).length === 0;
  if (root.flow === true || (pair !== undefined && (isEmpty || !isOneLine(pair.value)))) {
    if (isEmpty) document.delete("view");
    else document.set("view", flowNode(document, view));
    return written(yaml);
  }
  if (pair !== undefined) return replaceRange(yaml, pair.value, flowText(view));
  if (isEmpty) return text;
  return withLineEndsOf(text, `${text.replace(/(?:\r?\n)*$/, "\n")}view: ${flowText(view)}\n`);
}

const isOneLine = (node: unknown): boolean => isMap(node) && node.flow === true;

function flowNode(document: Document, value: unknown): unknown {
  return document.createNode(value, { flow: true });
}

function replaceRange({ text }: YamlText, node: unknown, insert: string): string {
  const [from, to] = (node as { readonly range: readonly [number, number, number] }).range;
  return text.slice(0, from) + insert + text.slice(to);
}

const written = ({ document, text }: YamlText): string =>
  withLineEndsOf(text, document.toString({ lineWidth: 0 }));

function asRecord(value: unknown): Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value)
    ? (value as Record<string, unknown>)
    : {};
}

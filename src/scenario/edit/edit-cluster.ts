import { isMap, isScalar, isSeq, type Document, type YAMLMap, type YAMLSeq } from "yaml";
import { err, ok, asRecord, type InputError, type Result } from "../../base/index.ts";
import { formatFlowYaml } from "./flow-text.ts";
import { valueAtPath, type Path } from "../parse/source-location.ts";
import { withLineEndsOf } from "./yaml-edit.ts";
import { readYaml, type YamlText } from "../parse/yaml-text.ts";

/**
 * The result of a text edit that adds, removes or positions a node. Edits preserve comments and formatting. The new
 * text is validated only when it is loaded, so a fault that names a removed node is reported then.
 */
type EditResult = Result<string, readonly InputError[]>;

/**
 * The number of nodes if the scenario specifies none. A store sets its count with the YAML key `nodes`, and a service
 * with the key `replicas`.
 */
const DEFAULT_NODES = 3;
const DEFAULT_REPLICAS = 1;

/**
 * The names of the systems that specify their node count with the YAML key `replicas` instead of `nodes`. The caller
 * passes them, so that editing does not depend on the program registry.
 */
type ServiceNames = ReadonlySet<string>;

/** Adds a replica with the next unused name. `system` selects the system and defaults to the first one. */
export function addNode(text: string, file: string, services: ServiceNames, system?: string): EditResult {
  return editDocument(text, file, (yaml) => {
    const all = systemsIn(yaml, services);
    const found = system === undefined ? all[0] : all.find(({ prefix }) => prefix === system);
    if (found === undefined) {
      const known = all.map(({ prefix }) => prefix);
      return editError(file, `there is no system "${system}"`, known);
    }
    const { names, isList } = found;
    return ok(withNodes(yaml, found, isList ? [...names, nextUnusedName(found)] : names.length + 1));
  });
}

/**
 * Removes a replica. Removing the last numbered replica decrements the count. Removing any other turns the count into a
 * list of names.
 */
export function removeNode(text: string, file: string, services: ServiceNames, name: string): EditResult {
  return editDocument(text, file, (yaml) => {
    const all = systemsIn(yaml, services);
    const system = all.find(({ names }) => names.includes(name));
    if (system === undefined) {
      const known = all.flatMap(({ names }) => names);
      return editError(file, `there is no replica "${name}"`, known);
    }
    const { names, prefix, isList } = system;
    if (names.length === 1) return editError(file, "a cluster must have at least one node");
    const rest = names.filter((other) => other !== name);
    const isNumbered = rest.every((other, index) => other === `${prefix}${index + 1}`);
    const editedText = withNodes(yaml, system, isNumbered && !isList ? rest.length : rest);
    return editDocument(editedText, file, (reparsed) => ok(withoutView(reparsed, name)));
  });
}

/** Sets a node's position in the topology view, as fractions of its width and height from the top left corner. */
export function setNodePosition(
  text: string,
  file: string,
  name: string,
  [x, y]: readonly [number, number],
): EditResult {
  return editDocument(text, file, (yaml) => {
    const view = viewOf(yaml);
    const positions = { ...asRecord(view["positions"]), [name]: [toFraction(x), toFraction(y)] };
    return ok(withView(yaml, { ...view, positions }));
  });
}

/** Removes all stored node positions, which restores the automatic layout. */
export function resetNodePositions(text: string, file: string): EditResult {
  return editDocument(text, file, (yaml) => {
    const { positions: _, ...view } = viewOf(yaml);
    return ok(withView(yaml, view));
  });
}

function editDocument(text: string, file: string, change: (yaml: YamlText) => EditResult): EditResult {
  const yaml = readYaml(text, file);
  if (!yaml.ok) return yaml;
  return isMap(yaml.value.document.contents)
    ? change(yaml.value)
    : editError(file, "a scenario must be a map");
}

function editError(file: string, problem: string, accepted: readonly string[] = []): EditResult {
  return err([{ file, line: 0, column: 0, problem, ...(accepted.length === 0 ? {} : { accepted }) }]);
}

/** The replicas of a system, as written in the scenario. */
interface SystemText {
  /** The path of the YAML value that defines the replicas. That value is either a count or a list of replica names. */
  readonly path: Path;
  /** The prefix of numbered nodes: the system's name, or `n`. */
  readonly prefix: string;
  readonly names: readonly string[];
  /** Whether the scenario lists the replicas by name instead of giving a count. */
  readonly isList: boolean;
}

function systemsIn({ data }: YamlText, services: ServiceNames): SystemText[] {
  const systems = Object.keys(asRecord(valueAtPath(data, ["services"])));
  const locations: readonly { readonly path: Path; readonly prefix: string }[] =
    systems.length === 0
      ? [{ path: ["cluster"], prefix: "n" }]
      : systems.map((name) => ({ path: ["services", name], prefix: name }));
  return locations.map(({ path, prefix }) => {
    const isService = systems.length > 0 && services.has(prefix);
    const nodesPath = [...path, isService ? "replicas" : "nodes"];
    const nodes = valueAtPath(data, nodesPath) ?? (isService ? DEFAULT_REPLICAS : DEFAULT_NODES);
    const count = Math.min(Number(nodes) || 0, 2_000);
    const isList = Array.isArray(nodes);
    const names = isList
      ? nodes.map(String)
      : Array.from({ length: count }, (_, index) => `${prefix}${index + 1}`);
    return { path: nodesPath, prefix, names, isList };
  });
}

function nextUnusedName({ names, prefix }: SystemText): string {
  let number = names.length + 1;
  while (names.includes(`${prefix}${number}`)) number++;
  return `${prefix}${number}`;
}

const toFraction = (value: number): number => Math.round(Math.min(1, Math.max(0, value)) * 1_000) / 1_000;

/**
 * Sets the replicas of a system. Replaces a count or a flow sequence directly in the text, and otherwise reserializes
 * the YAML document.
 */
function withNodes(yaml: YamlText, { path }: SystemText, nodes: number | readonly string[]): string {
  const before: unknown = yaml.document.getIn(path, true);
  if (isScalar(before) || (isSeq(before) && before.flow === true))
    return replaceRange(yaml, before, formatFlowYaml(nodes));
  yaml.document.setIn(path, isSeq(before) ? keepItems(yaml.document, before, nodes) : nodes);
  return serialize(yaml);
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
  const locations = Object.fromEntries(
    Object.entries(asRecord(positions)).filter(([other]) => other !== name),
  );
  const isNamed = selected === name || Object.hasOwn(asRecord(positions), name);
  if (!isNamed) return yaml.text;
  return withView(yaml, {
    ...(selected === undefined || selected === name ? {} : { selected }),
    ...rest,
    ...(Object.keys(locations).length === 0 ? {} : { positions: locations }),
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
    return serialize(yaml);
  }
  if (pair !== undefined) return replaceRange(yaml, pair.value, formatFlowYaml(view));
  if (isEmpty) return text;
  return withLineEndsOf(text, `${text.replace(/(?:\r?\n)*$/, "\n")}view: ${formatFlowYaml(view)}\n`);
}

const isOneLine = (node: unknown): boolean => isMap(node) && node.flow === true;

function flowNode(document: Document, value: unknown): unknown {
  return document.createNode(value, { flow: true });
}

function replaceRange({ text }: YamlText, node: unknown, insert: string): string {
  const [from, to] = (node as { readonly range: readonly [number, number, number] }).range;
  return text.slice(0, from) + insert + text.slice(to);
}

const serialize = ({ document, text }: YamlText): string =>
  withLineEndsOf(text, document.toString({ lineWidth: 0 }));

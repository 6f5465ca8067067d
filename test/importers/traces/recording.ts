/** Writes traces for tests, and imports them. */
import { readFileSync } from "node:fs";
import { formatInputError } from "../../../src/base/index.ts";
import { formatScenario, importTraces, type ImportedSystem } from "../../../src/importers/index.ts";
import { dataOf, parsePath, valueAtPath } from "../../../src/scenario/index.ts";
import { open } from "../../scenario/open.ts";

/** A span and its descendants. Times are in milliseconds. */
export interface Span {
  readonly service: string;
  readonly name?: string;
  readonly kind?: "internal" | "server" | "client" | "producer" | "consumer";
  readonly from: number;
  readonly to: number;
  readonly attributes?: Readonly<Record<string, string | number>>;
  readonly error?: string;
  readonly instance?: string;
  /** Default: a new one. */
  readonly id?: string;
  /** Default: that of the enclosing span. */
  readonly parent?: string;
  readonly links?: readonly (readonly [trace: number, id: string])[];
  readonly children?: readonly Span[];
}

const KINDS = ["", "internal", "server", "client", "producer", "consumer"];
const EPOCH_US = 1_700_000_000_000_137;
const keyValues = (record: Readonly<Record<string, string | number>>) =>
  Object.entries(record).map(([key, value]) => ({ key, value: { stringValue: String(value) } }));

/** Returns OTLP JSON lines, with one span on each line. The index of a root is the ID of its trace. */
export function toOtlp(roots: readonly Span[]): string {
  const lines: string[] = [];
  const write = (span: Span, trace: number, above: string | undefined): void => {
    const {
      service,
      name = "GET /",
      kind = "server",
      id = `s${lines.length}`,
      parent = above,
      instance = "",
    } = span;
    const [start, end] = [span.from, span.to].map((ms) => `${EPOCH_US + Math.round(1_000 * ms)}000`);
    const record = {
      traceId: `t${trace}`,
      spanId: id,
      parentSpanId: parent,
      name,
      kind: KINDS.indexOf(kind),
      startTimeUnixNano: start,
      endTimeUnixNano: end,
      attributes: keyValues(span.attributes ?? {}),
      links: span.links?.map(([other, spanId]) => ({ traceId: `t${other}`, spanId })),
      status: span.error === undefined ? {} : { code: 2, message: span.error },
    };
    const resource = { attributes: keyValues({ "service.name": service, "service.instance.id": instance }) };
    lines.push(JSON.stringify({ resourceSpans: [{ resource, scopeSpans: [{ spans: [record] }] }] }));
    for (const child of span.children ?? []) write(child, trace, id);
  };
  for (const [trace, root] of roots.entries()) write(root, trace, undefined);
  return `${lines.join("\n")}\n`;
}

/** Returns the client span of `caller` around a server span, 1 ms away. */
export function call(caller: string, server: Span, client: Partial<Span> = {}): Span {
  return {
    service: caller,
    kind: "client",
    name: "GET",
    from: server.from - 1,
    to: server.to + 1,
    children: [server],
    ...client,
  };
}

/** Returns a generator of uniform numbers in (0, 1) (Park and Miller 1988). */
function uniforms(seed: number): () => number {
  let state = (seed * 7_919_357) % 2_147_483_647;
  return () => (state = (state * 48_271) % 2_147_483_647) / 2_147_483_647;
}

/** Returns `count` traces with Poisson arrivals. */
export function traces(
  count: number,
  perSecond: number,
  create: (at: number, index: number, random: () => number) => Span,
  seed = 1,
): Span[] {
  const random = uniforms(seed);
  let at = 0;
  return Array.from({ length: count }, (_, index) =>
    create((at -= (1_000 / perSecond) * Math.log(random())), index, random),
  );
}

/** Returns a FIFO queue with some slots. It takes an arrival and a service time, and returns the start of the work. */
export function slots(count: number): (at: number, work: number) => number {
  const free = Array.from({ length: count }, () => 0);
  return (at, work) => {
    const start = Math.max(at, Math.min(...free));
    free[free.indexOf(Math.min(...free))] = start + work;
    return start;
  };
}

export const example = (name: string): Uint8Array => readFileSync(`examples/traces/${name}`);

type Content = string | Uint8Array;

export function tryImport(
  contents: readonly Content[],
  { chunkBytes = 1 << 16, samplingRate = undefined as number | undefined } = {},
) {
  async function* chunksOf(content: Content): AsyncIterable<Uint8Array> {
    const bytes = await Promise.resolve(
      typeof content === "string" ? new TextEncoder().encode(content) : content,
    );
    for (let at = 0; at < bytes.length; at += chunkBytes) yield bytes.subarray(at, at + chunkBytes);
  }
  return importTraces(
    contents.map((content, at) => ({ name: `file${at + 1}`, chunks: chunksOf(content) })),
    { samplingRate },
  );
}

export function describeSystem(system: ImportedSystem) {
  const text = formatScenario(system);
  const data = dataOf(text);
  return {
    system,
    text,
    scenario: open(text),
    notes: system.notes.join("\n"),
    at: (path: string) => valueAtPath(data, parsePath(path)!),
  };
}

/** Imports files, and checks that the scenario is valid. */
export async function imported(...args: Parameters<typeof tryImport>) {
  const result = await tryImport(...args);
  if (!result.ok) throw new Error(result.error.map(formatInputError).join("\n"));
  return describeSystem(result.value);
}

export const importedSpans = (roots: readonly Span[]) => imported([toOtlp(roots)]);

/** Reads trace files and manifests, and infers the system that they describe. */
import {
  err,
  formatWordList,
  groupDigits,
  ok,
  pluralize,
  type InputError,
  type Result,
} from "../../base/index.ts";
import { decodeStream } from "./decode-text.ts";
import {
  applyManifests,
  isManifest,
  MAX_MANIFEST_LENGTH,
  readManifests,
  type Manifest,
} from "./manifests.ts";
import { inferModel, type Model } from "./model.ts";
import { buildCallGraph, type CallGraph } from "./requests.ts";
import { SpanReader, SpanTable } from "./span-table.ts";

export interface TraceFile {
  readonly name: string;
  /** The contents, which may be gzipped. */
  readonly chunks: AsyncIterable<Uint8Array>;
}

export interface TraceImportOptions {
  /** The fraction of requests that were traced, above 0 and at most 1. Default: what the spans state, or else 1. */
  readonly samplingRate?: number | undefined;
  /** Receives the number of bytes and of spans that have been read. */
  readonly onProgress?: (bytes: number, spans: number) => void;
}

/** A system as plain data. `formatScenario` writes its settings. */
export interface ImportedSystem extends Model {
  readonly title: string;
  /** One sentence on what was read. */
  readonly summary: string;
  /** Sentences on what was dropped or ignored, and on what can make the scenario wrong. */
  readonly notes: readonly string[];
}

/** Each service takes about 1 kB of a scenario's 1 MB. */
const MAX_SERVICES = 1_000;

const MAX_FILE_NOTES = 10;

const TRACE_FORMATS = [
  "OTLP JSON or JSON lines",
  "Jaeger JSON",
  "Zipkin v2 JSON",
  "Tempo JSON",
  "Kubernetes or Istio manifests beside them",
];

/**
 * Infers a system from its traces, in memory that is proportional to the number of spans. The format of each file is
 * detected from its content. Returns errors if no span is usable, or if a manifest is not valid YAML.
 */
export async function importTraces(
  files: readonly TraceFile[],
  { samplingRate, onProgress }: TraceImportOptions = {},
): Promise<Result<ImportedSystem, readonly InputError[]>> {
  const read = await readFiles(files, onProgress);
  if (!read.ok) return read;
  const { graph, manifests, notes, spans, isDamaged } = read.value;
  const model = inferModel(graph, { samplingRate, isDamaged });
  const manifestNotes = applyManifests(model, manifests);
  const { services } = model;
  return ok({
    ...model,
    title: `${services[0]!.name}, from traces`,
    summary: `Read ${pluralize(spans, "span")} of ${pluralize(services.length, "service")}.`,
    notes: [...notes, ...graph.notes, ...manifestNotes],
  });
}

/** The table of spans does not outlive this function. */
async function readFiles(
  files: readonly TraceFile[],
  onProgress: TraceImportOptions["onProgress"],
): Promise<
  Result<
    { graph: CallGraph; manifests: Manifest[]; notes: string[]; spans: number; isDamaged: boolean },
    readonly InputError[]
  >
> {
  const table = new SpanTable();
  const manifests: Manifest[] = [];
  const notes: string[] = [];
  let [bytes, spans, isDamaged] = [0, 0, false];
  async function* counted(chunks: TraceFile["chunks"]): TraceFile["chunks"] {
    for await (const chunk of chunks) {
      yield chunk;
      onProgress?.((bytes += chunk.length), table.length);
    }
  }
  for (const { name, chunks } of files) {
    const reader = new SpanReader(table);
    let manifest: string | false | undefined;
    let isJson: boolean | undefined;
    const integrity = await decodeStream(counted(chunks), (text) => {
      if (text !== "")
        [manifest, isJson] = [manifest ?? (isManifest(text) && ""), isJson ?? /^\s*[[{]/.test(text)];
      if (manifest === false) reader.push(text);
      else if (manifest !== undefined && manifest.length <= MAX_MANIFEST_LENGTH) manifest += text;
    });
    const isIntact = integrity === "intact";
    if (typeof manifest === "string") {
      // The last document can end within a value.
      const soundLength = integrity === "corrupt" ? 0 : Math.max(0, manifest.lastIndexOf("\n---"));
      if (!isIntact)
        notes.push(
          `The gzip data of ${name} is truncated or damaged, so ${soundLength === 0 ? "it was" : "its last object and any later ones were"} ignored.`,
        );
      const read = readManifests(name, isIntact ? manifest : manifest.slice(0, soundLength));
      if (!read.ok) return read;
      for (const one of read.value) manifests.push(one);
      continue;
    }
    if (integrity === "truncated")
      notes.push(`The gzip data of ${name} is truncated or damaged. The part before the damage was read.`);
    if (integrity === "corrupt")
      notes.push(
        `The gzip data of ${name} is invalid or fails its checksum. The spans that were read from it can have wrong names and times, so export it again.`,
      );
    const damage = reader.end(name);
    spans += reader.spans;
    isDamaged ||=
      !isIntact || (damage !== undefined && (reader.spans > 0 || files.length === 1 || isJson === true));
    if (reader.spans === 0) notes.push(`${name} has no complete spans in a known format, and was ignored.`);
    else if (damage !== undefined && isIntact) notes.push(damage);
  }
  const omitted = notes.splice(MAX_FILE_NOTES).length;
  if (omitted > 0) notes.push(`The warnings about ${pluralize(omitted, "more file")} are omitted.`);
  const graph = buildCallGraph(table);
  const dropped = Array.from(table.dropped, ([reason, count]) => `${pluralize(count, "span")} ${reason}`);
  if (dropped.length > 0) notes.push(`Dropped ${formatWordList(dropped)}.`);
  const { length } = graph.services;
  if (length > 0 && length <= MAX_SERVICES) return ok({ graph, manifests, notes, spans, isDamaged });
  const location = {
    file: files.length === 1 ? files[0]!.name : pluralize(files.length, "file"),
    line: 0,
    column: 0,
  };
  if (spans === 0)
    return err([
      {
        ...location,
        problem: `found no spans${isDamaged ? " before the data is damaged or ends early" : ""}`,
        accepted: TRACE_FORMATS,
      },
    ]);
  const problem =
    length === 0
      ? `none of the spans is usable: ${formatWordList(dropped)}`
      : `the traces have ${groupDigits(length)} services, but at most ${groupDigits(MAX_SERVICES)} fit in a scenario; export the traces of fewer entry points, or check that service names contain no IDs`;
  return err([{ ...location, problem }]);
}

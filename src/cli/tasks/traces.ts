import { createReadStream, statSync } from "node:fs";
import { err, InvalidInputError, sum, type InputError, type Result } from "../../base/index.ts";
import { importTraces, type ImportedSystem } from "../../importers/index.ts";
import { pipedInputs } from "../files.ts";
import { fileProblem } from "../io-error.ts";

export interface TraceProgress {
  /** The fraction of the input that has been read. */
  readonly fraction: number;
  readonly spans: number;
}

/** Infers a system from trace files and manifests. They are streamed, so their size has no limit. */
export default async function readTraces(
  { files, samplingRate }: { readonly files: readonly string[]; readonly samplingRate: number | undefined },
  publish: (progress: TraceProgress) => void,
): Promise<Result<ImportedSystem, readonly InputError[]>> {
  try {
    const total = sum(files.map(sizeOf));
    return await importTraces(
      files.map((name) => ({ name, chunks: chunksOf(name) })),
      { samplingRate, onProgress: (bytes, spans) => publish({ fraction: bytes / total, spans }) },
    );
  } catch (error) {
    if (error instanceof InvalidInputError) return err(error.errors);
    throw error;
  }
}

const toInputError = (file: string, problem: string): InvalidInputError =>
  new InvalidInputError([{ file, line: 0, column: 0, problem }]);

function sizeOf(file: string): number {
  if (pipedInputs.has(file)) return pipedInputs.get(file)!.length;
  let stats;
  try {
    stats = statSync(file);
  } catch (error) {
    throw toInputError(file, fileProblem(error as NodeJS.ErrnoException));
  }
  if (stats.isCharacterDevice()) throw toInputError(file, "this is a device, not a file");
  return stats.size;
}

const CHUNK_BYTES = 1 << 18;

async function* chunksOf(file: string): AsyncIterable<Uint8Array> {
  const piped = pipedInputs.get(file);
  for (let at = 0; at < (piped?.length ?? 0); at += CHUNK_BYTES) yield piped!.subarray(at, at + CHUNK_BYTES);
  try {
    if (piped === undefined) yield* createReadStream(file, { highWaterMark: CHUNK_BYTES });
  } catch (error) {
    throw toInputError(file, fileProblem(error as NodeJS.ErrnoException));
  }
}

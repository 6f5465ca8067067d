import { importTraces } from "../src/importers/index.ts";

const CHUNK_BYTES = 1 << 20;

async function* chunksOf(file: Blob): AsyncIterable<Uint8Array> {
  for (let at = 0; at < file.size; at += CHUNK_BYTES)
    yield new Uint8Array(await file.slice(at, at + CHUNK_BYTES).arrayBuffer());
}

/** Infers a system from local files, and reports the bytes and the spans that it has read. */
export function importBlobs(
  files: readonly File[],
  samplingRate: number | undefined,
  onProgress: (bytes: number, spans: number) => void,
): ReturnType<typeof importTraces> {
  return importTraces(
    files.map((file) => ({ name: file.name, chunks: chunksOf(file) })),
    { samplingRate, onProgress },
  );
}

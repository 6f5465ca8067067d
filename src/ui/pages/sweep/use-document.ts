import { useEffect, useState } from "react";
import { formatInputError } from "../../../base/index.ts";
import type { Sweepable } from "../../../experiments/index.ts";
import { startCrew } from "../../run/worker-pool/crew.ts";
import { runSource, type DocumentAddress, type RunSource } from "../../run/worker-pool/run-source.ts";

/** A scenario loaded for a sweep. */
export interface SweptDocument extends Sweepable {
  readonly from: RunSource;
}

/** Loads the scenario identified by a URL. Returns undefined while loading and an error message on failure. */
export function useDocument(address: DocumentAddress): SweptDocument | string | undefined {
  const [document, setDocument] = useState<SweptDocument | string>();
  useEffect(() => {
    const crew = startCrew(1);
    readDocument(crew, address).then(setDocument, (error: unknown) => setDocument(String(error)));
    return () => crew.stop();
    // The page is remounted whenever the URL changes.
    // oxlint-disable-next-line react/exhaustive-deps
  }, []);
  return document;
}

async function readDocument(
  crew: ReturnType<typeof startCrew>,
  address: DocumentAddress,
): Promise<SweptDocument | string> {
  const from = await runSource(address);
  if (!from.ok) return from.error;
  const [read] = await crew.doAll([from.value.source], async (api, source) => ({
    answer: await api.sweepable(source),
  }));
  crew.stop();
  const { answer } = read!;
  return answer.ok
    ? { from: from.value, ...answer.value }
    : answer.error.map((error) => formatInputError(error)).join("\n");
}

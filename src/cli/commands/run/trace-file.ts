import type { InputError } from "../../../base/index.ts";
import { EventKind } from "../../../runtime/index.ts";
import { NO_CAUSE, NO_NODE } from "../../../kernel/index.ts";
import { exportParts, joinIntoParts, type ExportInput } from "../../../session/index.ts";
import type { Cancellation } from "../../cancellation.ts";
import { AtomicFile } from "../../output/atomic-file.ts";
import { writeExport, type ExportedRun } from "../../output/write-export.ts";

const KIND_NAMES = new Map<number, string>(Object.entries(EventKind).map(([name, kind]) => [kind, name]));

/** Returns an error if the trace file has an unsupported extension or cannot be written. */
export function checkTraceFile(file: string): InputError | undefined {
  if (file.endsWith(".json") || file.endsWith(".ndjson")) return AtomicFile.check("--trace", file);
  const accepted = [
    "a name that ends in .ndjson: one event per line",
    "a name that ends in .json: for Perfetto",
  ];
  return {
    file: "--trace",
    line: 0,
    column: 0,
    problem: "the file extension must select a trace format",
    found: file,
    accepted,
  };
}

/** Writes every event of a run to a trace file. The file is created atomically. */
export async function writeTrace(
  file: string,
  exported: ExportedRun,
  cancellation: Cancellation,
): Promise<InputError | undefined> {
  const target = AtomicFile.open("--trace", file);
  if (!target.ok) return target.error;
  const partsOf = (input: ExportInput): Generator<string> =>
    file.endsWith(".json") ? exportParts("perfetto", input) : joinIntoParts(traceLines(input));
  await writeExport(target.value, partsOf, exported, cancellation);
  return undefined;
}

function* traceLines(input: ExportInput): Generator<string> {
  const { trace } = input;
  for (let index = 0; index < trace.length; index++) {
    const cause = trace.cause(index);
    const line = {
      event: index,
      timeUs: trace.timeUs(index),
      kind: KIND_NAMES.get(trace.kind(index)),
      node: nameOf(input, trace.node(index)),
      from: nameOf(input, trace.peer(index)),
      what: eventLabel(input, index),
      cause: cause === NO_CAUSE ? null : cause,
      payload: trace.payload(index) ?? null,
    };
    yield `${JSON.stringify(line)}\n`;
  }
}

function eventLabel({ cluster, trace }: ExportInput, index: number): string {
  const kind = trace.kind(index);
  if (kind === EventKind.fault)
    return (trace.payload(index) as { text: string } | undefined)?.text ?? "fault";
  return cluster.tagNames[trace.tag(index)] || (KIND_NAMES.get(kind) ?? "");
}

function nameOf({ cluster }: ExportInput, node: number): string | null {
  return node === NO_NODE ? null : cluster.nameOf(node);
}

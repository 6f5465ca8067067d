/** The diagrams of a run with their captions, as blocks without headings that any format can include. */
import { formatTime, pluralize } from "../../base/index.ts";
import type { Architecture, RequestSequence } from "../../session/index.ts";
import { escape, type ReportDocument, type RunRef } from "../document.ts";
import { containerDiagram } from "./containers.ts";
import { sequenceDiagram } from "./sequence.ts";

/** The run that a diagram's data comes from. */
type Origin = Omit<RunRef, "atUs">;

/** @param architecture - From `host.observe({ ...source, hasDiagrams: true })`. */
export function containerBlocks(doc: ReportDocument, architecture: Architecture, run: Origin): string[] {
  const diagram = containerDiagram(architecture);
  const { omittedCalls } = diagram;
  return doc.diagram(
    diagram,
    `C4 containers ${doc.link("at the start of the run", { ...run, atUs: 0 })}, without controllers. An arrow is a call that the scenario configures.` +
      (omittedCalls === 0 ? "" : ` The diagram omits ${pluralize(omittedCalls, "arrow")}.`),
  );
}

export function sequenceBlocks(doc: ReportDocument, sequence: RequestSequence, run: Origin): string[] {
  const { startUs, endUs, error, steps, omitted } = sequence;
  const has = (kind: string): boolean => steps.some((step) => step.kind === kind);
  const outcome = error === undefined ? "succeeds" : `ends with the error "${error}"`;
  const sentences = [
    `A request that ${doc.link(`starts at ${formatTime(startUs)}`, { ...run, atUs: startUs })} and ${escape(outcome)} after ${formatTime(endUs - startUs)}.`,
    sequence.kind === "successful" &&
      "It was chosen because it reaches the most systems, so its latency might not be typical.",
    "Times are relative to the start of the request, and show when each call was sent or each response arrived.",
    has("message") && "Messages between replicas can also serve other requests.",
    has("lost") && "A cross marks a message that is dropped.",
    omitted > 0 && `The diagram omits ${pluralize(omitted, "call or message", "calls or messages")}.`,
  ];
  return doc.diagram(sequenceDiagram(sequence), sentences.filter(Boolean).join(" "));
}

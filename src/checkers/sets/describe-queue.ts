import { toCanonicalJson, type Operation, type Value } from "../../history/index.ts";
import { expandDrains } from "../models/drains.ts";
import type { ElementOutcome, ElementsReport, ElementHistory } from "./describe-elements.ts";

interface QueueElement {
  readonly key: string | undefined;
  readonly element: Value;
  readonly enqueues: number[];
  readonly dequeues: number[];
  /** The number of acknowledged enqueues. */
  acknowledged: number;
}

/**
 * Compares enqueued and dequeued elements, like Jepsen's total-queue checker. An element is lost if it was
 * acknowledged, was never dequeued, and the queue was found empty after the last enqueue. It is duplicated if it was
 * dequeued more often than it was enqueued.
 */
export function describeQueue(operations: readonly Operation[]): ElementsReport {
  const { queueElements, isDrained } = collect(expandDrains(operations));
  const counts = { taken: 0, lost: 0, neverRead: 0, unexpected: 0, duplicated: 0 };
  const elements: ElementHistory[] = [];
  for (const queueElement of queueElements) {
    const outcome = outcomeOf(queueElement, isDrained(queueElement.key));
    const { key, element, enqueues, dequeues } = queueElement;
    const surplus = enqueues.length === 0 ? undefined : dequeues[enqueues.length];
    // A value can be enqueued several times. Count each enqueue, as `attempted` does.
    const taken = Math.min(enqueues.length, dequeues.length);
    const lost = outcome === "lost" ? queueElement.acknowledged - taken : 0;
    counts.taken += taken;
    counts.lost += lost;
    counts.neverRead += enqueues.length - taken - lost;
    if (outcome === "unexpected") counts.unexpected++;
    if (surplus !== undefined) counts.duplicated++;
    if (outcome === "taken" && surplus === undefined) continue;
    elements.push({
      ...(key === undefined ? {} : { key }),
      element,
      outcome,
      ...(enqueues.length === 0 ? {} : { add: enqueues[0]! }),
      ...(dequeues.length === 0 ? {} : { firstRead: dequeues[0]!, lastRead: dequeues.at(-1)! }),
      isStale: false,
      ...(surplus === undefined ? {} : { duplicated: surplus }),
    });
  }
  return {
    attempted: queueElements.reduce((sum, { enqueues }) => sum + enqueues.length, 0),
    acknowledged: queueElements.reduce((sum, { acknowledged }) => sum + acknowledged, 0),
    stable: 0,
    stale: 0,
    reappeared: 0,
    ...counts,
    elements,
  };
}

function outcomeOf({ enqueues, dequeues, acknowledged }: QueueElement, isDrained: boolean): ElementOutcome {
  if (enqueues.length === 0) return "unexpected";
  if (acknowledged > dequeues.length && isDrained) return "lost";
  return dequeues.length === 0 ? "never-read" : "taken";
}

function collect(operations: readonly Operation[]): {
  queueElements: QueueElement[];
  isDrained: (key: string | undefined) => boolean;
} {
  const queueElements = new Map<string, QueueElement>();
  const lastEnqueue = new Map<string | undefined, number>();
  const lastEmpty = new Map<string | undefined, number>();
  for (const { f, key, type, input, output, index, invokeEntry, completeEntry } of operations) {
    if (type === "fail" || (f !== "enqueue" && f !== "dequeue")) continue;
    if (f === "dequeue" && output === null) {
      if (type === "ok") lastEmpty.set(key, Math.max(lastEmpty.get(key) ?? -1, invokeEntry));
      continue;
    }
    const element = f === "enqueue" ? input : output;
    const name = `${key ?? ""} ${toCanonicalJson(element)}`;
    const queueElement = queueElements.get(name) ?? {
      key,
      element,
      enqueues: [],
      dequeues: [],
      acknowledged: 0,
    };
    queueElements.set(name, queueElement);
    if (f === "dequeue") {
      queueElement.dequeues.push(index);
      continue;
    }
    queueElement.enqueues.push(index);
    if (type === "ok") queueElement.acknowledged++;
    lastEnqueue.set(key, Math.max(lastEnqueue.get(key) ?? -1, invokeEntry, completeEntry));
  }
  return {
    queueElements: Array.from(queueElements.values()),
    isDrained: (key) => (lastEmpty.get(key) ?? -1) > (lastEnqueue.get(key) ?? -1),
  };
}

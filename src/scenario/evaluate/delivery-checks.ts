// The parser needs only these names. They are separate from `delivery.ts` so that the web app can load the checker on
// demand.

/** The delivery checks, each with its guarantee and the anomaly that violates it. */
export const DELIVERY_CHECKS: Readonly<
  Record<
    string,
    {
      readonly description: string;
      readonly anomaly: "lost" | "doubled" | "reordered";
      readonly violationText: string;
    }
  >
> = {
  "at-least-once": {
    description:
      "Every update that was acknowledged, or took effect anywhere, has taken effect in every log behind the system that clients call, or is still in flight, queued or on the disk of a crashed node. Stores behind a call with `only: reads` or `probability` are left out.",
    anomaly: "lost",
    violationText: "lost in",
  },
  "at-most-once": {
    description: "No update has taken effect twice in the final log of a store, however often it was sent.",
    anomaly: "doubled",
    violationText: "took effect more than once in",
  },
  "ordered-delivery": {
    description:
      "If an update starts after another update of the same key was acknowledged, it is applied after that one. Only the first application of each update counts.",
    anomaly: "reordered",
    violationText: "took effect after a later one in",
  },
};

// The parser needs only these names. They are separate from `delivery.ts` so that the web app can load the checker on
// demand.

/** The delivery checks, each with its guarantee and the anomaly that violates it. */
export const DELIVERY_CHECKS: Readonly<
  Record<
    string,
    { readonly says: string; readonly breaks: "lost" | "doubled" | "reordered"; readonly words: string }
  >
> = {
  "at-least-once": {
    says: "Every update that was acknowledged, or took effect anywhere, has taken effect in every log behind the system that clients call, or is still in flight, queued or on the disk of a crashed node. Stores behind a call with `only: reads` or `probability` are left out.",
    breaks: "lost",
    words: "lost in",
  },
  "at-most-once": {
    says: "No update has taken effect twice in the final log of a store, however often it was sent.",
    breaks: "doubled",
    words: "took effect more than once in",
  },
  "ordered-delivery": {
    says: "If an update starts after another update of the same key was acknowledged, it is applied after that one. Only the first application of each update counts.",
    breaks: "reordered",
    words: "took effect after a later one in",
  },
};

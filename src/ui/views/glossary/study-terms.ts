import { terms, type Term } from "./terms.ts";

/**
 * The terms of trade-off studies, each with a worked study as its `lesson`. Lessons do not mark them, because words
 * such as "dominated" have their everyday meaning there.
 */
export const studyTerms: readonly Term[] = [
  {
    names: ["quality scenario"],
    description:
      "A situation in which every candidate design is tested, such as a traffic peak or a crash, and the response that is required. Each is a column of the study's matrix.",
    lesson: "studies/checkout",
  },
  {
    names: ["confidence interval"],
    description:
      "The range of plausible values for a true mean, estimated from a limited number of runs. A 95% interval contains the true mean in 95% of studies, and more seeds make it narrower.",
    lesson: "studies/checkout",
  },
  {
    names: ["within the noise", "within noise"],
    description:
      "A difference between two designs that could be due to chance, because its confidence interval contains zero. It does not show that the designs are equal.",
    lesson: "studies/stores",
  },
  {
    names: ["borderline"],
    description:
      "A requirement whose limit lies inside the confidence interval, so the runs cannot tell whether it is met. More seeds or longer runs may decide it.",
    lesson: "studies/read-scaling",
  },
  {
    names: ["dominated"],
    description:
      "A design is dominated if another is better in at least one criterion and as good in all others. The measured criteria then give no reason to choose it.",
    lesson: "studies/read-scaling",
  },
  {
    names: ["Pareto front"],
    description:
      "The designs that are not dominated: no other is better in one criterion and as good in the rest. The choice among them depends on your priorities.",
    lesson: "studies/stores",
  },
  {
    names: ["sensitivity point"],
    description:
      "A design decision or setting that significantly affects a criterion, such as the effect of the number of replicas on latency.",
    lesson: "studies/replication",
  },
  {
    names: ["trade-off point"],
    description:
      "A design decision or setting that improves one criterion and worsens another. For example, synchronous replication loses fewer writes but makes them slower.",
    lesson: "studies/replication",
  },
];

export const allTerms: readonly Term[] = [...terms, ...studyTerms];

/** Returns the URL fragment of the lesson or study that demonstrates a term. */
export function exampleHash(term: Term): string {
  return `#/${studyTerms.includes(term) ? "study" : "lesson"}/${term.lesson}`;
}

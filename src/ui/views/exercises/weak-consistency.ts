import type { ProtocolExercises } from "./exercise-bug.ts";

const BY_ARRIVAL = "A replica applies updates in arrival order, even if a dependency is missing.";
const BY_VALUE = "A removal also removes additions that its author has not seen.";
const NOT_OF_A_SET = [
  "Two concurrent additions of the same element are both lost.",
  "A replica never receives an update that was lost in transit.",
];

/** Marc Shapiro, Nuno Preguiça, Carlos Baquero and Marek Zawirski, "Conflict-free Replicated Data Types", SSS 2011. */
export const multiLeader: ProtocolExercises = {
  name: "replicated-data",
  title: "Replicated data types",
  distractors: [],
  bugs: [
    {
      scenario: "multi-leader-merge-by-sum",
      description: "A replica adds the counts that it receives to those that it holds.",
      correctRule: "merge(held, received):\n  for each node: the larger count",
      buggyRule: "merge(held, received):\n  for each node: the sum of the counts",
      source: "Shapiro et al. 2011: the merge of states is idempotent",
      hint: "No fault is needed. Follow the count of one node from message to message.",
      distractors: [
        "A replica forgets its own increments when it receives another one's state.",
        "A replica sends only its own increments, not those that it has received.",
        "A replica counts an increment before its client has requested it.",
      ],
    },
    {
      scenario: "multi-leader-remove-by-value",
      description: BY_VALUE,
      correctRule: "on Remove(element, tags):\n  remove the additions with these tags",
      buggyRule: "on Remove(element, tags):\n  remove all additions of the element",
      source: "Shapiro et al. 2011: the observed-remove set",
      hint: "No fault is needed. Look for a concurrent addition and removal.",
      distractors: [BY_ARRIVAL, ...NOT_OF_A_SET],
    },
    {
      scenario: "multi-leader-tie-by-arrival",
      description: "Of two writes with the same timestamp, a replica keeps the one that arrives last.",
      correctRule: "keep the write with the larger (time, node)",
      buggyRule: "keep the write with the larger time\n  or, if they are equal, the one that arrives",
      source: "Shapiro et al. 2011: concurrent updates commute",
      hint: "No fault is needed. Look for two writes at the same time.",
      distractors: [
        "Of two writes, a replica keeps the one with the earlier timestamp.",
        "A replica keeps its own write, whatever it receives.",
        "A replica gives a write a new timestamp when it receives it.",
      ],
    },
    {
      scenario: "multi-leader-no-causal-order",
      description: BY_ARRIVAL,
      correctRule: "on an update:\n  wait for all that its author had seen\n  apply it",
      buggyRule: "on an update:\n  apply it",
      source: "Shapiro et al. 2011: causal delivery",
      hint: "Slow the link from one replica to another, so that an addition arrives there after its removal.",
      distractors: [BY_VALUE, ...NOT_OF_A_SET],
    },
  ],
};

/** Rivka Ladin, Barbara Liskov, Liuba Shrira and Sanjay Ghemawat, "Providing High Availability Using Lazy Replication", TOCS 1992. */
export const causal: ProtocolExercises = {
  name: "causal",
  title: "Causal store",
  distractors: [
    "Of two writes to a key, a replica keeps the older one.",
    "A replica shows only the writes of its own clients.",
    "A replica never receives a write that was lost in transit.",
  ],
  bugs: [
    {
      scenario: "causal-no-dependencies",
      description: "A write is visible as soon as it arrives, before the writes that it depends on.",
      correctRule: "on a write:\n  wait for all that its client had seen\n  show it",
      buggyRule: "on a write:\n  show it",
      source: "Ladin et al. 1992",
      hint: "Slow the link from one replica to another, so that a reply overtakes its question.",
    },
  ],
};

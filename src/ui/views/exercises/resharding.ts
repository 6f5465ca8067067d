import type { ProtocolExercises } from "./exercise-bug.ts";

export const resharding: ProtocolExercises = {
  name: "resharding",
  title: "Resharding",
  distractors: [
    "The old shard drops a key before the new shard has imported it.",
    "The router sends reads to the new shard before the key has arrived there.",
    "The new shard imports a key without its value.",
  ],
  bugs: [
    {
      scenario: "reshard-skip-freeze",
      description: "The router keeps sending writes to the old shard while it copies their key.",
      correctRule:
        "move(key):\n  hold the requests for the key\n  export, import, drop\n  release the requests",
      buggyRule: "move(key):\n  export, import, drop",
      source: "Lightcone's guide to sharding: the router freezes each batch of keys",
      hint: "While the clients write, reshard db so that the directory has x on shard b.",
    },
    {
      scenario: "reshard-skip-epoch",
      description: "A shard accepts a delayed write for a key that it has already given away.",
      correctRule: "on Write(key, epoch):\n  if epoch < the shard's epoch: reject\n  apply the write",
      buggyRule: "on Write(key, epoch):\n  apply the write",
      source: "Lightcone's guide to sharding: a shard rejects writes from earlier epochs",
      hint: "Delay the second write between the router and its shard. Meanwhile, reshard db to move x to shard b.",
    },
  ],
};

import type { ProtocolExercises } from "./exercise-bug.ts";

const ACKNOWLEDGED_TOO_SOON = "A replica acknowledges a write before it is on disk.";

/** Hagit Attiya, Amotz Bar-Noy and Danny Dolev, "Sharing Memory Robustly in Message-Passing Systems", JACM 1995. */
export const abd: ProtocolExercises = {
  name: "abd",
  title: "ABD register",
  distractors: ["A replica replaces its value with an older one that arrives late."],
  bugs: [
    {
      scenario: "abd-minority-quorum",
      description: "An operation completes with responses from fewer than a majority.",
      correctRule: "wait for responses from more than half of the nodes",
      buggyRule: "wait for responses from half of the nodes",
      source: "Attiya, Bar-Noy and Dolev 1995",
      hint: "Partition the nodes, so that the writer and the reader contact different nodes.",
    },
    {
      scenario: "abd-no-write-back",
      description: "A read returns the newest value that it finds without writing it back to a majority.",
      correctRule: "read:\n  v = newest value of a majority\n  write v to a majority\n  return v",
      buggyRule: "read:\n  v = newest value of a majority\n  return v",
      source: "Attiya, Bar-Noy and Dolev 1995",
      hint: "Slow the writer's links after its query phase, so that only the writer has the new value. Then read from the writer, and afterward from another node.",
    },
    {
      scenario: "abd-acknowledge-before-sync",
      description: ACKNOWLEDGED_TOO_SOON,
      correctRule: "on Update:\n  keep the value\n  fsync\n  acknowledge",
      buggyRule: "on Update:\n  keep the value\n  acknowledge",
      source: "Attiya, Bar-Noy and Dolev 1995, with disks and restarts",
      hint: "Let a write reach just a majority, and crash one of these nodes briefly.",
    },
  ],
};

/** Giuseppe DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store", SOSP 2007. */
export const quorum: ProtocolExercises = {
  name: "quorum",
  title: "Quorums",
  distractors: [
    "A write completes with fewer than w acknowledgments.",
    "A read returns the oldest of the versions that it finds.",
  ],
  bugs: [
    {
      scenario: "quorum-ack-before-write",
      description: ACKNOWLEDGED_TOO_SOON,
      correctRule: "on Write:\n  keep the version\n  fsync\n  acknowledge",
      buggyRule: "on Write:\n  keep the version\n  acknowledge",
      source: "Dynamo, §4.5: w replicas have the write",
      hint: "Crash all nodes simultaneously, right after a write was acknowledged.",
    },
    {
      scenario: "quorum-newest-by-arrival",
      description: "A replica keeps the version that arrives last, although it holds a newer one.",
      correctRule: "on Write(version):\n  keep it if it is newer than the one held",
      buggyRule: "on Write(version):\n  keep it",
      source: "Dynamo, §4.4: versions",
      hint: "Slow one link during the first write, so that its copy arrives after the second write.",
    },
  ],
};

/** Robbert van Renesse and Fred Schneider, "Chain Replication for Supporting High Throughput and Availability", OSDI 2004. */
export const chain: ProtocolExercises = {
  name: "chain",
  title: "Chain replication",
  distractors: ["A server forwards updates in a different order than it received them."],
  bugs: [
    {
      scenario: "chain-ignore-lease",
      description: "A server that was removed from the chain continues to serve reads.",
      correctRule: "on a read at the tail:\n  respond if this server's lease is valid",
      buggyRule: "on a read at the tail:\n  respond",
      source: "Gray and Cheriton, Leases, 1989",
      hint: "Partition the tail and a client from the others, and wait until the others continue without it.",
    },
    {
      scenario: "chain-respond-before-tail",
      description: "The head acknowledges an update that the tail does not have yet.",
      correctRule: "acknowledge an update when the tail has applied it",
      buggyRule: "acknowledge an update when the head has applied it",
      source: "Chain replication, §2",
      hint: "Look at which server responds to the client, and when. A crash of that server then loses the write.",
    },
    {
      scenario: "chain-join-without-history",
      description: "A server that joins the chain serves reads before it has the earlier updates.",
      correctRule: "on joining as the tail:\n  copy the earlier updates\n  serve reads",
      buggyRule: "on joining as the tail:\n  serve reads",
      source: "Chain replication, §3: extending a chain",
      hint: "Crash the tail during a write, and slow or cut its link when it restarts.",
    },
  ],
};

/** Barbara Liskov and James Cowling, "Viewstamped Replication Revisited", 2012. */
export const primaryBackup: ProtocolExercises = {
  name: "backup",
  title: "Primary and backups",
  distractors: ["A backup acknowledges entries before they are on disk."],
  bugs: [
    {
      scenario: "primary-backup-shorter-log",
      description: "A backup becomes the primary although another node has entries that it lacks.",
      correctRule: "on Takeover:\n  promise if the candidate's log has all\n  that this one has",
      buggyRule: "on Takeover:\n  promise",
      source: "Viewstamped Replication Revisited, §4.2",
      hint: "Cut one backup off just before a write, and crash the primary just after it.",
    },
    {
      scenario: "primary-backup-ack-before-backup",
      description: "The primary considers a write replicated as soon as it has sent it.",
      correctRule: "acknowledge a write when enough backups\n  have confirmed it",
      buggyRule: "acknowledge a write when it was sent\n  to enough backups",
      source: "Viewstamped Replication Revisited, §4.1",
      hint: "Cut the primary's links to its backups just before a write, and crash it afterwards.",
    },
    {
      scenario: "primary-backup-ignore-epoch",
      description: "A backup obeys an earlier primary after it has promised to follow a later one.",
      correctRule: "on Append(epoch):\n  reject if epoch < the promised one\n  else append",
      buggyRule: "on Append(epoch):\n  append",
      source: "Viewstamped Replication Revisited, §4.2",
      hint: "Cut the link between the primary and one backup in both directions: soon there are two primaries.",
    },
  ],
};

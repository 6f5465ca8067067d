import {
  sortMembers,
  listPartitions,
  type Assignment,
  type Member,
  type TopicPartition,
  type Topics,
} from "./assignment.ts";

/**
 * Assigns partitions as evenly as possible and, as a secondary goal, keeps as many as possible with their previous
 * owners.
 *
 * An assignment is balanced if no partition could move to another subscriber of its topic that owns at least two fewer
 * partitions than the current owner.
 */
export function assignSticky<Id extends string | number>(
  topics: Topics,
  members: readonly Member<Id>[],
  previous: Assignment<Id> = new Map(),
): Assignment<Id> {
  const holders = sortMembers(members).map((member): Holder<Id> => ({
    id: member.id,
    held: new Map(member.topics.map((topic) => [topic, []])),
    load: 0,
  }));
  const ownerships = listPartitions(topics).map((topicPartition): Ownership<Id> => ({
    topicPartition,
    previousOwner: undefined,
    owner: undefined,
  }));
  retainPrevious(ownerships, holders, previous);
  assignUnowned(ownerships, holders);
  while (moveOne(holders)) continue;
  const assignment = new Map<Id, TopicPartition[]>(holders.map(({ id }) => [id, []]));
  for (const { topicPartition: one, previousOwner, owner } of ownerships)
    if (owner && owner === previousOwner) assignment.get(owner.id)!.push(one);
  for (const { topicPartition: one, previousOwner: before, owner: now } of ownerships)
    if (now && now !== before) assignment.get(now.id)!.push(one);
  return assignment;
}

interface Holder<Id> {
  readonly id: Id;
  /** Partitions by subscribed topic. Previously owned ones come first and are moved last. */
  readonly held: Map<string, Ownership<Id>[]>;
  /** The total number of partitions held. */
  load: number;
}

/** A partition, its previous owner if still eligible, and its current owner. */
interface Ownership<Id> {
  readonly topicPartition: TopicPartition;
  previousOwner: Holder<Id> | undefined;
  owner: Holder<Id> | undefined;
}

function retainPrevious<Id>(
  ownerships: readonly Ownership<Id>[],
  holders: readonly Holder<Id>[],
  previous: Assignment<Id>,
): void {
  const firstOf = new Map<string, number>();
  ownerships.forEach(
    ({ topicPartition: { topic, partition } }, index) => partition === 0 && firstOf.set(topic, index),
  );
  for (const holder of holders) {
    for (const { topic, partition } of previous.get(holder.id) ?? []) {
      const ownership = ownerships[firstOf.get(topic)! + partition];
      if (ownership?.topicPartition.topic === topic && holder.held.has(topic))
        ownership.previousOwner = holder;
    }
  }
  for (const piece of ownerships) if (piece.previousOwner !== undefined) assignTo(piece, piece.previousOwner);
}

/**
 * Gives each unassigned partition to its least loaded subscriber. Partitions with the fewest subscribers are assigned
 * first.
 */
function assignUnowned<Id>(ownerships: readonly Ownership<Id>[], holders: readonly Holder<Id>[]): void {
  const subscribers = new Map<string, readonly Holder<Id>[]>();
  for (const { topic } of ownerships.map(({ topicPartition }) => topicPartition))
    if (!subscribers.has(topic))
      subscribers.set(
        topic,
        holders.filter(({ held }) => held.has(topic)),
      );
  const candidatesOf = ({ topicPartition }: Ownership<Id>): readonly Holder<Id>[] =>
    subscribers.get(topicPartition.topic)!;
  const free = ownerships.filter(
    (ownership) => ownership.owner === undefined && candidatesOf(ownership).length > 0,
  );
  for (const piece of free.toSorted((one, other) => candidatesOf(one).length - candidatesOf(other).length))
    assignTo(
      piece,
      candidatesOf(piece).reduce((leastLoaded, holder) =>
        holder.load < leastLoaded.load ? holder : leastLoaded,
      ),
    );
}

/**
 * Moves one partition from the most loaded member to the least loaded eligible one. Returns false if the assignment is
 * balanced.
 */
function moveOne<Id>(holders: readonly Holder<Id>[]): boolean {
  const fewestFirst = holders.toSorted((one, other) => one.load - other.load);
  for (const from of fewestFirst.toReversed()) {
    for (const to of fewestFirst) {
      if (from.load < to.load + 2) break;
      for (const [topic, held] of from.held) {
        if (held.length === 0 || !to.held.has(topic)) continue;
        from.load--;
        assignTo(held.pop()!, to);
        return true;
      }
    }
  }
  return false;
}

function assignTo<Id>(ownership: Ownership<Id>, to: Holder<Id>): void {
  ownership.owner = to;
  to.held.get(ownership.topicPartition.topic)!.push(ownership);
  to.load++;
}

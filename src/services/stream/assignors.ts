/** Partition counts by topic. */
type Topics = ReadonlyMap<string, number>;

interface Member<Id> {
  readonly id: Id;
  /** The topics that the member subscribes to. */
  readonly topics: readonly string[];
}

export interface TopicPartition {
  readonly topic: string;
  /** The partition number, starting at 0. */
  readonly partition: number;
}

/** Partitions by member. Every member has an entry. */
type Assignment<Id> = ReadonlyMap<Id, readonly TopicPartition[]>;

function sortMembers<Id extends string | number>(members: readonly Member<Id>[]): readonly Member<Id>[] {
  return members.toSorted((one, other) => compare(one.id, other.id));
}

/** Returns all partitions, sorted by topic name and then by number. */
function listPartitions(topics: Topics): readonly TopicPartition[] {
  return sortTopics(topics).flatMap(([topic, partitions]) =>
    Array.from({ length: partitions }, (_, partition) => ({ topic, partition })),
  );
}

/** Returns the topics sorted by name. */
function sortTopics(topics: Topics): readonly (readonly [topic: string, partitions: number])[] {
  return [...topics].toSorted(([one], [other]) => compare(one, other));
}

function compare<T extends string | number>(one: T, other: T): number {
  if (one === other) return 0;
  return one < other ? -1 : 1;
}

/**
 * Assigns partitions as evenly as possible and, as a secondary goal, keeps as many as possible with their previous
 * owners.
 *
 * An assignment is balanced if no partition could move to another subscriber of its topic that owns at least two fewer
 * partitions than the current owner.
 */
function assignSticky<Id extends string | number>(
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
  /**
   * The partitions that the member holds, by subscribed topic. Each list has the partitions kept from the previous
   * assignment first, then the newly assigned ones. Balancing takes from the end, so newly assigned partitions move
   * first.
   */
  readonly held: Map<string, Ownership<Id>[]>;
  /** The number of partitions assigned to this member, over all topics. */
  load: number;
}

/**
 * A partition with its previous and current owners. `previousOwner` is set only if that member is still in the group
 * and still subscribes to the topic.
 */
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

/**
 * A strategy for assigning partitions to the members of a consumer group. Each partition goes to one subscriber of its
 * topic, or to none if there are no subscribers. Members are processed in id order, regardless of input order.
 *
 * Source: the documentation of Kafka's RangeAssignor, RoundRobinAssignor and StickyAssignor (3.2). Static membership
 * and racks are not modeled.
 */
export type Assignor = <Id extends string | number>(
  topics: Topics,
  members: readonly Member<Id>[],
  /** The previous assignment. Used only by `sticky`. */
  previous?: Assignment<Id>,
) => Assignment<Id>;

export const assignors = {
  range: assignRange,
  "round-robin": assignRoundRobin,
  sticky: assignSticky,
} satisfies Record<string, Assignor>;

/** Splits each topic into contiguous ranges. If the split is uneven, the first members get one extra partition. */
function assignRange<Id extends string | number>(
  topics: Topics,
  members: readonly Member<Id>[],
): Assignment<Id> {
  const ordered = sortMembers(members);
  const assignment = new Map<Id, TopicPartition[]>(ordered.map(({ id }) => [id, []]));
  for (const [topic, partitions] of sortTopics(topics)) {
    const subscribers = ordered.filter((member) => member.topics.includes(topic));
    const perMember = Math.floor(partitions / subscribers.length);
    const remainder = partitions % subscribers.length;
    let partition = 0;
    subscribers.forEach(({ id }, index) => {
      const end = partition + perMember + (index < remainder ? 1 : 0);
      while (partition < end) assignment.get(id)!.push({ topic, partition: partition++ });
    });
  }
  return assignment;
}

/** Assigns all partitions round robin, skipping members that do not subscribe to the topic. */
function assignRoundRobin<Id extends string | number>(
  topics: Topics,
  members: readonly Member<Id>[],
): Assignment<Id> {
  const ordered = sortMembers(members);
  const assignment = new Map<Id, TopicPartition[]>(ordered.map(({ id }) => [id, []]));
  let turn = 0;
  for (const topicPartition of listPartitions(topics)) {
    if (!ordered.some((member) => member.topics.includes(topicPartition.topic))) continue;
    while (!ordered[turn % ordered.length]!.topics.includes(topicPartition.topic)) turn++;
    assignment.get(ordered[turn++ % ordered.length]!.id)!.push(topicPartition);
  }
  return assignment;
}

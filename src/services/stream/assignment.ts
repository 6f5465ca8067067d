/** Partition counts by topic. */
export type Topics = ReadonlyMap<string, number>;

export interface Member<Id> {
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
export type Assignment<Id> = ReadonlyMap<Id, readonly TopicPartition[]>;

export function sortMembers<Id extends string | number>(
  members: readonly Member<Id>[],
): readonly Member<Id>[] {
  return members.toSorted((one, other) => compare(one.id, other.id));
}

/** Returns all partitions, sorted by topic name and then by number. */
export function listPartitions(topics: Topics): readonly TopicPartition[] {
  return sortTopics(topics).flatMap(([topic, partitions]) =>
    Array.from({ length: partitions }, (_, partition) => ({ topic, partition })),
  );
}

/** Returns the topics sorted by name. */
export function sortTopics(topics: Topics): readonly (readonly [topic: string, partitions: number])[] {
  return [...topics].toSorted(([one], [other]) => compare(one, other));
}

function compare<T extends string | number>(one: T, other: T): number {
  if (one === other) return 0;
  return one < other ? -1 : 1;
}

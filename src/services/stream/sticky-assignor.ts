import {
  inOrder,
  layOut,
  type Assignment,
  type Member,
  type TopicPartition,
  type Topics,
} from "./assignment.ts";

/**
 * Assigns partitions as evenly as possible and, as a secondary goal, keeps as many as possible with their previous
 * owners.
 *
 * An assignment is balanced if any member with at least two more partitions than another has none from a topic that the
 * other subscribes to.
 */
export function assignSticky<Id extends string | number>(
  topics: Topics,
  members: readonly Member<Id>[],
  previous: Assignment<Id> = new Map(),
): Assignment<Id> {
  const holders = inOrder(members).map((member): Holder<Id> => ({
    id: member.id,
    held: new Map(member.topics.map((topic) => [topic, []])),
    load: 0,
  }));
  const pieces = layOut(topics).map((one): Piece<Id> => ({ one, before: undefined, now: undefined }));
  keep(pieces, holders, previous);
  handOut(pieces, holders);
  while (moveOne(holders)) continue;
  const assignment = new Map<Id, TopicPartition[]>(holders.map(({ id }) => [id, []]));
  for (const { one, before, now } of pieces) if (now && now === before) assignment.get(now.id)!.push(one);
  for (const { one, before, now } of pieces) if (now && now !== before) assignment.get(now.id)!.push(one);
  return assignment;
}

interface Holder<Id> {
  readonly id: Id;
  /** Partitions by subscribed topic. Previously owned ones come first and are moved last. */
  readonly held: Map<string, Piece<Id>[]>;
  /** The total number of partitions held. */
  load: number;
}

/** A partition, its previous owner if still eligible, and its current owner. */
interface Piece<Id> {
  readonly one: TopicPartition;
  before: Holder<Id> | undefined;
  now: Holder<Id> | undefined;
}

function keep<Id>(
  pieces: readonly Piece<Id>[],
  holders: readonly Holder<Id>[],
  previous: Assignment<Id>,
): void {
  const firstOf = new Map<string, number>();
  pieces.forEach(({ one: { topic, partition } }, index) => partition === 0 && firstOf.set(topic, index));
  for (const holder of holders) {
    for (const { topic, partition } of previous.get(holder.id) ?? []) {
      const piece = pieces[firstOf.get(topic)! + partition];
      if (piece?.one.topic === topic && holder.held.has(topic)) piece.before = holder;
    }
  }
  for (const piece of pieces) if (piece.before !== undefined) give(piece, piece.before);
}

/**
 * Gives each unassigned partition to the least loaded subscriber, starting with those that have the fewest subscribers.
 */
function handOut<Id>(pieces: readonly Piece<Id>[], holders: readonly Holder<Id>[]): void {
  const subscribers = new Map<string, readonly Holder<Id>[]>();
  for (const { topic } of pieces.map(({ one }) => one))
    if (!subscribers.has(topic))
      subscribers.set(
        topic,
        holders.filter(({ held }) => held.has(topic)),
      );
  const choiceOf = ({ one }: Piece<Id>): readonly Holder<Id>[] => subscribers.get(one.topic)!;
  const free = pieces.filter((piece) => piece.now === undefined && choiceOf(piece).length > 0);
  for (const piece of free.toSorted((one, other) => choiceOf(one).length - choiceOf(other).length))
    give(
      piece,
      choiceOf(piece).reduce((least, holder) => (holder.load < least.load ? holder : least)),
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
        give(held.pop()!, to);
        return true;
      }
    }
  }
  return false;
}

function give<Id>(piece: Piece<Id>, to: Holder<Id>): void {
  piece.now = to;
  to.held.get(piece.one.topic)!.push(piece);
  to.load++;
}

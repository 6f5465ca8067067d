import { levelsOf, weakerThan, type ConsistencyLevel, type Family } from "./consistency-levels.ts";
import type { LevelResult } from "./level-result.ts";

/** A consistency model as shown on the consistency map, the UI's diagram of which models imply which. */
export interface MapModel extends Pick<ConsistencyLevel, "name" | "title" | "definition" | "source"> {
  /** ID that is unique across families, such as `linearizable` or `transactions.causal`. */
  readonly id: string;
  /**
   * The kind of history that the model applies to. `end` is for a property of the run's final state (convergence),
   * which no other model implies.
   */
  readonly family: ConsistencyLevel["family"] | "end";
}

/** An implication: every history that satisfies the stronger model also satisfies the weaker one. */
export interface MapEdge {
  readonly stronger: string;
  readonly weaker: string;
}

/**
 * Returns a unique ID for a consistency level, such as `linearizable` or `transactions.causal`. The prefix is needed
 * because `causal` names both a single-object level and a transactional level.
 */
export function idOf({ family, name }: Pick<ConsistencyLevel, "family" | "name">): string {
  return family === "objects" ? name : `transactions.${name}`;
}

/** Constrains the final state of a run, not the order of its operations. */
const convergence: MapModel = {
  id: "convergence",
  name: "convergence",
  title: "Convergence",
  family: "end",
  definition:
    "Once writes stop and all faults heal, all replicas reach the same state. It does not say when, or what reads return until then.",
  source: "Terry et al., SOSP 1995; Vogels, CACM 2009",
};

/** Close variants of other models, omitted to keep the map readable. `lightcone check` supports them. */
const OMITTED_LEVELS: readonly string[] = [
  "strong-session-serializable",
  "strong-snapshot-isolation",
  "strong-session-snapshot-isolation",
  "cursor-stability",
  "monotonic-atomic-view",
];

/**
 * Returns the single-object or transactional levels that appear in the UI's diagram of consistency models, strongest
 * first. In the result, `implies` lists only the next weaker levels in that diagram.
 */
export function mapLevelsOf(family: Family): readonly ConsistencyLevel[] {
  return MAP_LEVELS[family];
}

const MAP_LEVELS: Readonly<Record<Family, readonly ConsistencyLevel[]>> = {
  objects: levelsOf("objects"),
  transactions: removeOmittedLevels(levelsOf("transactions")),
};

function removeOmittedLevels(all: readonly ConsistencyLevel[]): readonly ConsistencyLevel[] {
  const shown = all.filter(({ name }) => !OMITTED_LEVELS.includes(name));
  return shown.map((level) => {
    const weaker = weakerThan(all, level.name).filter((name) => !OMITTED_LEVELS.includes(name));
    const further = new Set(weaker.flatMap((name) => weakerThan(all, name)));
    return { ...level, implies: weaker.filter((name) => !further.has(name)) };
  });
}

const allLevels: readonly ConsistencyLevel[] = [...mapLevelsOf("transactions"), ...mapLevelsOf("objects")];

/**
 * All models in the UI's diagram of consistency models: the transactional levels, then the single-object levels (each
 * group strongest first), then convergence.
 */
export const MAP_MODELS: readonly MapModel[] = [
  ...allLevels.map((level) => ({ ...level, id: idOf(level) })),
  convergence,
];

/**
 * The only implication from a transactional model to a single-object model. It holds because a single-object operation
 * is a transaction with one step.
 */
const crossFamilyEdge: MapEdge = { stronger: "transactions.strict-serializable", weaker: "linearizable" };

/** Direct implications between models (the transitive reduction). */
export const MAP_EDGES: readonly MapEdge[] = [
  ...allLevels.flatMap((level) =>
    level.implies.map((weaker) => ({
      stronger: idOf(level),
      weaker: idOf({ family: level.family, name: weaker }),
    })),
  ),
  crossFamilyEdge,
];

export function findMapModel(id: string): MapModel | undefined {
  return MAP_MODELS.find((model) => model.id === id);
}

/**
 * Finds a model by its CLI name, its ID, or a qualified name such as `objects.causal`. If both families use the name,
 * `family` takes precedence.
 */
export function findNamedModel(name: string, family: MapModel["family"] | undefined): MapModel | undefined {
  return (
    MAP_MODELS.find((model) => model.family === family && model.name === name) ??
    findMapModel(name) ??
    MAP_MODELS.find((model) => `${model.family}.${model.name}` === name) ??
    MAP_MODELS.find((model) => model.name === name)
  );
}

/** Returns the IDs of the next weaker models. `strongerOf` is the inverse. */
export const weakerOf = (id: string): string[] =>
  MAP_EDGES.filter(({ stronger }) => stronger === id).map(({ weaker }) => weaker);
export const strongerOf = (id: string): string[] =>
  MAP_EDGES.filter(({ weaker }) => weaker === id).map(({ stronger }) => stronger);

/** The known results of one family's levels, by name. */
export type Results = Readonly<Record<string, LevelResult>>;

/**
 * Adds the results that follow by implication. A history that satisfies a level also satisfies every weaker level. A
 * history that violates a level also violates every stronger level.
 */
export function withImpliedResults(family: Family, results: Results): Results {
  const levels = mapLevelsOf(family);
  const all: Record<string, LevelResult> = { ...results };
  const setImplied = (name: string, result: LevelResult): void => {
    if (all[name] === undefined || all[name].verdict === "unknown") all[name] = result;
  };
  for (const { name, title } of levels) {
    const weaker = weakerThan(levels, name);
    const { verdict } = all[name] ?? {};
    if (verdict === "valid")
      for (const one of weaker) setImplied(one, { verdict, why: holdsBy(title), follows: name });
  }
  for (const { name, title } of levels.toReversed()) {
    if (all[name]?.verdict !== "invalid") continue;
    for (const one of levels.filter((level) => weakerThan(levels, level.name).includes(name)))
      setImplied(one.name, { verdict: "invalid", why: violatedBy(one.title, title), follows: name });
  }
  return all;
}

function holdsBy(stronger: string): string {
  return `${stronger} holds and implies this model.`;
}

function violatedBy(title: string, weaker: string): string {
  return `${title} implies ${lowercaseTitle(weaker)}, which is violated. The same witness applies.`;
}

/** Lowercases a model's title for use within a sentence. Acronyms are unchanged. */
export function lowercaseTitle(title: string): string {
  return title === "PRAM" ? title : title.charAt(0).toLowerCase() + title.slice(1);
}

/** Returns the level to check next, or undefined if all have a result. */
export function nextLevelToCheck(family: Family, results: Results): string | undefined {
  const [strongest, ...rest] = mapLevelsOf(family).map(({ name }) => name);
  // If the strongest level holds, all do. Otherwise start with the weak levels: they are fast to check, and each
  // violation also decides the stronger, slower levels.
  return [strongest!, ...rest.reverse()].find((name) => results[name] === undefined);
}

/** Returns the levels that hold and are not implied by another level that holds. */
export function strongestHeld(family: Family, results: Results): readonly string[] {
  const levels = mapLevelsOf(family);
  const held = levels.filter(({ name }) => results[name]?.verdict === "valid").map(({ name }) => name);
  return held.filter((name) => !held.some((other) => weakerThan(levels, other).includes(name)));
}

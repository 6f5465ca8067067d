import {
  idOf,
  MAP_MODELS,
  strongerOf,
  weakerOf,
  type LevelResult,
  type MapModel,
} from "../../../checkers/index.ts";
import type { CheckView } from "../../../session/index.ts";
import type { RunLevels } from "./levels-store.ts";

/** A model's state on the map, given this run's verdicts. */
export type Status = "holds" | "violated" | "unknown" | "waiting" | "idle";

export interface ModelState {
  readonly status: Status;
  /** Explanation in complete sentences. */
  readonly why: string;
  readonly result?: LevelResult;
  /** ID of the model whose verdict implies this model's verdict, if any. */
  readonly follows?: string;
}

export type ModelStates = Readonly<Record<string, ModelState>>;

const STATUS = { valid: "holds", invalid: "violated", unknown: "unknown" } as const;

/** Label shown next to each status icon. */
export const MODEL_STATUS_LABELS: Readonly<Record<Status, string>> = {
  holds: "holds",
  violated: "violated",
  unknown: "unknown",
  waiting: "being checked",
  idle: "not checked",
};

/**
 * Returns the state of every model on the map.
 *
 * @param convergence - Result of the convergence check, if the scenario enables it.
 */
export function computeModelStates(
  levels: RunLevels | undefined,
  convergence: CheckView | undefined,
): Readonly<Record<string, ModelState>> {
  const states: Record<string, ModelState> = {};
  for (const model of MAP_MODELS) states[model.id] = computeModelState(model, levels, convergence);
  // A verdict on a single-operation model implies a verdict on a transactional model in only one case: a history that
  // is not linearizable is not strict serializable either.
  if (states["linearizable"]?.status === "violated")
    for (const id of strongerOf("linearizable"))
      states[id] = {
        status: "violated",
        follows: "linearizable",
        why: "Each operation is a single-operation transaction, so a strict serializable run would be linearizable.",
      };
  for (const id of Object.keys(states)) states[id] = attributeToWeakerModel(id, states);
  return states;
}

/**
 * Placeholder state for every consistency model. It replaces the real verdicts until the user has answered the lesson's
 * question.
 */
export const hiddenModels: ModelStates = Object.fromEntries(
  MAP_MODELS.map(({ id }) => [id, { status: "idle", why: "Hidden until you have made your prediction." }]),
);

/**
 * If a model and one of its weaker models are both violated, records that this model's violation follows from the
 * weaker one. This applies even if the model was checked directly.
 */
function attributeToWeakerModel(id: string, states: ModelStates): ModelState {
  const state = states[id]!;
  if (state.status !== "violated" || state.follows !== undefined) return state;
  const weaker = weakerOf(id).find((other) => states[other]?.status === "violated");
  return weaker === undefined ? state : { ...state, follows: weaker };
}

function computeModelState(
  { id, name, family }: MapModel,
  levels: RunLevels | undefined,
  convergence: CheckView | undefined,
): ModelState {
  if (family === "end") return convergenceState(convergence);
  if (levels === undefined)
    return {
      status: "idle",
      why: "No verdict: the run has no such operations, or none have been checked yet.",
    };
  if (levels.family !== family)
    return {
      status: "idle",
      why:
        family === "transactions"
          ? "This history has no transactions: each of its operations stands alone."
          : "This history consists of transactions, not of single operations.",
    };
  const result = levels.results[name];
  if (result === undefined)
    return levels.phase === "checking"
      ? { status: "waiting", why: "Waiting to be checked." }
      : { status: "idle", why: "The check stopped before reaching this model." };
  const { verdict, why, follows } = result;
  return {
    status: STATUS[verdict],
    why,
    result,
    ...(follows === undefined || follows === id ? {} : { follows: idOf({ family, name: follows }) }),
  };
}

function convergenceState(check: CheckView | undefined): ModelState {
  return check === undefined
    ? { status: "idle", why: "It is not among the checks of this scenario." }
    : { status: check.verdict === "inapplicable" ? "unknown" : STATUS[check.verdict], why: check.why };
}

/**
 * Returns the model whose witness proves that model `id` is violated: either `id` itself or the weaker model from which
 * the violation follows.
 */
export function witnessedBy(id: string, states: ModelStates): string {
  const follows = states[id]?.follows;
  const isEnd = follows === undefined || states[id]?.result?.witness !== undefined;
  return isEnd ? id : witnessedBy(follows, states);
}

/**
 * Returns the model to select by default: the weakest violated model or, if none is violated, the strongest model that
 * holds.
 */
export function defaultModelId(states: ModelStates): string {
  const has = (id: string, status: Status): boolean => states[id]!.status === status;
  const ids = MAP_MODELS.map(({ id }) => id);
  return (
    ids.find((id) => has(id, "violated") && weakerOf(id).every((weaker) => !has(weaker, "violated"))) ??
    ids.find((id) => has(id, "holds")) ??
    ids.find((id) => has(id, "waiting") || has(id, "unknown")) ??
    "linearizable"
  );
}

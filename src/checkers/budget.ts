/** Resource limits for a check. Default: 50 million steps and 512 MiB. */
export interface BudgetOptions {
  readonly maxSteps?: number;
  readonly maxBytes?: number;
  /**
   * Polled every few thousand steps. Returning true ends the check with `unknown`. The checkers have no clock, so
   * callers use this for wall-clock limits and cancellation.
   */
  readonly shouldStop?: () => boolean;
}

/** The limit that was exceeded. `limit` is in steps or bytes, and is 0 for `stopped`. */
export interface BudgetExceeded {
  readonly kind: "steps" | "memory" | "stopped";
  readonly limit: number;
}

/** A resumable computation that reports its step count and memory use. */
export interface Interruptible<Outcome extends string> {
  run(steps: number): Outcome | "running";
  readonly steps: number;
  readonly bytes: number;
}

const SLICE_STEPS = 4096;
const DEFAULT_MAX_STEPS = 50_000_000;
const DEFAULT_MAX_BYTES = 512 * 1024 * 1024;

/** Tracks the steps and memory used by one or more computations and enforces their limits. */
export class Budget {
  readonly maxSteps: number;
  readonly maxBytes: number;
  readonly #shouldStop: () => boolean;
  steps = 0;
  #bytes = 0;
  exceeded: BudgetExceeded | undefined;

  constructor(options: BudgetOptions) {
    this.maxSteps = options.maxSteps ?? DEFAULT_MAX_STEPS;
    this.maxBytes = options.maxBytes ?? DEFAULT_MAX_BYTES;
    this.#shouldStop = options.shouldStop ?? (() => false);
  }

  /**
   * Runs `work` for at most `steps` steps. Returns `running` if the work is unfinished, either because it used those
   * steps or because the budget is exhausted. Check `exceeded` to distinguish the two cases.
   */
  run<Outcome extends string>(work: Interruptible<Outcome>, steps: number): Outcome | "running" {
    const end = work.steps + steps;
    for (;;) {
      const stepsBefore = work.steps;
      const bytesBefore = work.bytes;
      const result = work.run(
        Math.max(1, Math.min(SLICE_STEPS, end - stepsBefore, this.maxSteps - this.steps)),
      );
      this.steps += work.steps - stepsBefore;
      this.#bytes += work.bytes - bytesBefore;
      if (result !== "running") return result;
      this.#checkLimits();
      if (this.exceeded !== undefined || work.steps >= end) return "running";
    }
  }

  /** Runs `work` until it finishes or the budget is exhausted. */
  finish<Outcome extends string>(work: Interruptible<Outcome>): Outcome | "running" {
    return this.run(work, Infinity);
  }

  /** Stops counting the memory held by `work` against the budget. */
  release(work: Interruptible<string>): void {
    this.#bytes -= work.bytes;
  }

  /**
   * Charges steps for work that is not an `Interruptible`. Returns false if the budget is exhausted, in which case the
   * caller must stop.
   */
  spend(steps: number): boolean {
    const slices = Math.floor(this.steps / SLICE_STEPS);
    this.steps += steps;
    if (this.exceeded === undefined && Math.floor(this.steps / SLICE_STEPS) > slices) this.#checkLimits();
    return this.exceeded === undefined;
  }

  /** Reserves memory for the lifetime of the budget. Returns false if the budget is exhausted. */
  reserveMemory(bytes: number): boolean {
    this.#bytes += bytes;
    if (this.#bytes > this.maxBytes) this.exceeded ??= { kind: "memory", limit: this.maxBytes };
    return this.exceeded === undefined;
  }

  /** Creates a child budget for a subtask, capped by the given limits and by the remainder of this budget. */
  child(maxSteps: number, maxBytes = Infinity): Budget {
    return new Budget({
      maxSteps: Math.min(maxSteps, this.maxSteps - this.steps),
      maxBytes: Math.min(maxBytes, this.maxBytes - this.#bytes),
      shouldStop: this.#shouldStop,
    });
  }

  /**
   * Charges the steps that a finished subtask used to this budget. If `shouldStop` canceled the subtask, this budget
   * stops too. If the subtask merely hit its own step or memory limit, this budget remains usable.
   */
  absorb(childBudget: Budget): void {
    if (childBudget.exceeded?.kind === "stopped") this.exceeded ??= childBudget.exceeded;
    this.spend(childBudget.steps);
  }

  /**
   * Runs `work` with at most `maxSteps` steps of this budget. If `work` exceeds a limit, this budget is also marked as
   * exceeded.
   */
  within<T>(maxSteps: number, work: (budget: Budget) => T): T {
    const childBudget = this.child(maxSteps);
    const result = work(childBudget);
    this.steps += childBudget.steps;
    this.exceeded ??= childBudget.exceeded;
    return result;
  }

  #checkLimits(): void {
    if (this.steps >= this.maxSteps) this.exceeded = { kind: "steps", limit: this.maxSteps };
    else if (this.#bytes > this.maxBytes) this.exceeded = { kind: "memory", limit: this.maxBytes };
    else if (this.#shouldStop()) this.exceeded = { kind: "stopped", limit: 0 };
  }
}

/**
 * The variable move-to-front (VMTF) decision queue of SAT solvers (Ryan 2004; Biere & Fröhlich, SAT 2015). Variables
 * are ordered by when they were last moved to the front, and a cursor tracks the first unassigned one.
 */
class DecisionQueue {
  readonly #newer: number[] = [];
  readonly #older: number[] = [];
  readonly #moved: number[] = [];
  #front = -1;
  #cursor = -1;
  #moves = 0;

  /** Creates a new, unassigned SAT variable at the front of the queue, so that the solver decides it next. */
  add(): void {
    const variable = this.#newer.length;
    this.#newer.push(-1);
    this.#older.push(-1);
    this.#moved.push(0);
    this.#putInFront(variable);
    this.#cursor = variable;
  }

  /**
   * Moves an assigned variable to the front of the queue, giving it the highest priority once it is unassigned again.
   */
  moveToFront(variable: number): void {
    if (variable === this.#front) return;
    const newer = this.#newer[variable]!;
    const older = this.#older[variable]!;
    if (this.#cursor === variable) this.#cursor = older;
    this.#older[newer] = older;
    if (older >= 0) this.#newer[older] = newer;
    this.#putInFront(variable);
  }

  /**
   * Called when backtracking unassigns a SAT variable. Moves the cursor to that variable if it is closer to the front
   * of the queue, so that `findOpen` considers it again.
   */
  reopen(variable: number): void {
    if (this.#cursor < 0 || this.#moved[variable]! > this.#moved[this.#cursor]!) this.#cursor = variable;
  }

  /** Returns the first unassigned variable, or -1. */
  findOpen(isOpen: (one: number) => boolean): number {
    while (this.#cursor >= 0 && !isOpen(this.#cursor)) this.#cursor = this.#older[this.#cursor]!;
    return this.#cursor;
  }

  #putInFront(variable: number): void {
    this.#moved[variable] = ++this.#moves;
    this.#older[variable] = this.#front;
    this.#newer[variable] = -1;
    if (this.#front >= 0) this.#newer[this.#front] = variable;
    this.#front = variable;
  }
}

/** A disjunction of literals. The first two are watched. */
interface Clause {
  readonly literals: number[];
  /** The literal block distance: the number of decision levels in the clause when it was learned. Lower is better. */
  readonly blockDistance: number;
  isDropped: boolean;
}

const UNASSIGNED = -1;
const FIRST_REDUCTION = 2000;
/**
 * The SAT solver periodically deletes learned clauses, but always keeps those whose `blockDistance` is at most this
 * value. That score counts the levels of the search (one per guess) at which a clause's variables were assigned.
 * Clauses with a low score tend to be the most useful.
 */
const MAX_GLUE_LEVELS = 2;

/**
 * The variable assignment and learned clauses of a CDCL solver (Eén & Sörensson, SAT 2003). Variable v has the literals
 * 2v and 2v + 1, one for each alternative of a `Choice`, so `literal ^ 1` is a literal's negation.
 */
export class Decisions {
  /** The true literals, in assignment order. */
  readonly trail: number[] = [];
  steps = 0;
  bytes = 0;
  readonly #values: number[] = [];
  readonly #levels: number[] = [];
  readonly #reasons: (Clause | undefined)[] = [];
  readonly #watches: Clause[][] = [];
  readonly #marks: boolean[] = [];
  readonly #queue = new DecisionQueue();
  /** The offset in `trail` at which each decision level starts. */
  readonly #starts: number[] = [];
  #propagated = 0;
  #learned: Clause[] = [];
  #nextReduction = FIRST_REDUCTION;

  addVariable(): void {
    this.#values.push(UNASSIGNED, UNASSIGNED);
    this.#levels.push(0);
    this.#reasons.push(undefined);
    this.#watches.push([], []);
    this.#marks.push(false);
    this.#queue.add();
    this.bytes += 256;
  }

  /** Returns an unassigned variable, or -1. */
  findOpen(): number {
    return this.#queue.findOpen((one) => this.#values[2 * one] === UNASSIGNED);
  }

  decide(literal: number): void {
    this.#starts.push(this.trail.length);
    this.#assign(literal, undefined);
  }

  /** Runs unit propagation. Returns the literals of a conflicting clause, if any. */
  propagate(): readonly number[] | undefined {
    while (this.#propagated < this.trail.length) {
      const conflict = this.#propagateFrom(this.trail[this.#propagated++]! ^ 1);
      if (conflict !== undefined) return conflict;
    }
    return undefined;
  }

  /**
   * Learns a clause from a conflict and backjumps to the level at which it becomes unit. Returns false if the conflict
   * is at level 0.
   */
  learn(conflict: readonly number[]): boolean {
    const level = Math.max(0, ...conflict.map((literal) => this.#levels[literal >> 1]!));
    if (level === 0) return false;
    this.#backtrack(level);
    const literals = this.#analyzeConflict(conflict, level);
    const levels = new Set(literals.map((literal) => this.#levels[literal >> 1]!));
    const clause = { literals, blockDistance: levels.size, isDropped: false };
    if (literals.length > 1) {
      const second = literals.reduce(
        (best, literal, at) => (at > 0 && this.#isLater(literal, literals[best]!) ? at : best),
        1,
      );
      [literals[1], literals[second]] = [literals[second]!, literals[1]!];
      this.#backtrack(this.#levels[literals[1] >> 1]!);
      for (const literal of literals.slice(0, 2)) this.#watches[literal]!.push(clause);
      this.#learned.push(clause);
      this.bytes += 64 + 8 * literals.length;
    } else this.#backtrack(0);
    this.#assign(literals[0]!, literals.length > 1 ? clause : undefined);
    if (this.#learned.length > this.#nextReduction) this.#reduceClauses();
    return true;
  }

  /** Undoes all decisions but retains the learned clauses. */
  restart(): void {
    this.#backtrack(0);
  }

  #isLater(one: number, other: number): boolean {
    return this.#levels[one >> 1]! > this.#levels[other >> 1]!;
  }

  #assign(literal: number, reason: Clause | undefined): void {
    this.#values[literal] = 1;
    this.#values[literal ^ 1] = 0;
    this.#levels[literal >> 1] = this.#starts.length;
    this.#reasons[literal >> 1] = reason;
    this.trail.push(literal);
  }

  #propagateFrom(falseLiteral: number): readonly number[] | undefined {
    const watching = this.#watches[falseLiteral]!;
    let conflict: readonly number[] | undefined;
    let retained = 0;
    for (const clause of watching) {
      if (clause.isDropped) continue;
      if (conflict !== undefined || !this.#watchOther(clause, falseLiteral)) watching[retained++] = clause;
      else continue;
      const first = clause.literals[0]!;
      if (conflict !== undefined || this.#values[first] === 1) continue;
      if (this.#values[first] === 0) conflict = clause.literals;
      else this.#assign(first, clause);
    }
    this.steps += 1 + (watching.length >> 2);
    watching.length = retained;
    return conflict;
  }

  /**
   * Called when a watched literal of a clause becomes false. Tries to watch another literal instead, and returns
   * whether it did.
   *
   * If it returns false, the clause's other watched literal is in `literals[0]`. The caller inspects that literal to
   * tell whether the clause is satisfied, unit or conflicting.
   */
  #watchOther(clause: Clause, falseLiteral: number): boolean {
    const { literals } = clause;
    if (literals[0] === falseLiteral) {
      literals[0] = literals[1]!;
      literals[1] = falseLiteral;
    }
    if (this.#values[literals[0]!] === 1) return false;
    for (let at = 2; at < literals.length; at++) {
      const literal = literals[at]!;
      if (this.#values[literal] === 0) continue;
      literals[1] = literal;
      literals[at] = falseLiteral;
      this.#watches[literal]!.push(clause);
      return true;
    }
    return false;
  }

  /**
   * Derives the learned clause. Its first literal is the negated first unique implication point (1-UIP), and the rest
   * are from earlier decision levels.
   */
  #analyzeConflict(conflict: readonly number[], level: number): number[] {
    const earlier: number[] = [];
    const marked: number[] = [];
    let open = 0;
    let at = this.trail.length;
    let literal = -1;
    for (let literals = conflict; ; literals = this.#reasons[literal >> 1]!.literals) {
      for (const one of literals) {
        const variable = one >> 1;
        if (one === literal || this.#marks[variable]! || this.#levels[variable] === 0) continue;
        this.#marks[variable] = true;
        marked.push(variable);
        if (this.#levels[variable] === level) open++;
        else earlier.push(one);
      }
      do literal = this.trail[--at]!;
      while (!this.#marks[literal >> 1]!);
      if (--open === 0) break;
    }
    const needed = earlier.filter((one) => !this.#followsFromMarked(one));
    for (const variable of marked) {
      this.#marks[variable] = false;
      this.#queue.moveToFront(variable);
    }
    this.steps += marked.length;
    return [literal ^ 1, ...needed];
  }

  #followsFromMarked(literal: number): boolean {
    const reason = this.#reasons[literal >> 1];
    return (
      reason !== undefined &&
      reason.literals.every((one) => this.#marks[one >> 1]! || this.#levels[one >> 1] === 0)
    );
  }

  #backtrack(level: number): void {
    if (level >= this.#starts.length) return;
    const start = this.#starts[level]!;
    while (this.trail.length > start) {
      const literal = this.trail.pop()!;
      this.#values[literal] = this.#values[literal ^ 1] = UNASSIGNED;
      this.#reasons[literal >> 1] = undefined;
      this.#queue.reopen(literal >> 1);
    }
    this.#starts.length = level;
    this.#propagated = Math.min(this.#propagated, start);
  }

  /** Deletes the worse half of the learned clauses, except those that are the reason for a current assignment. */
  #reduceClauses(): void {
    const inUse = new Set(this.trail.map((literal) => this.#reasons[literal >> 1]));
    const sorted = this.#learned.toSorted((a, b) => a.blockDistance - b.blockDistance);
    const dropped = sorted
      .slice(sorted.length >> 1)
      .filter((clause) => clause.blockDistance > MAX_GLUE_LEVELS && !inUse.has(clause));
    for (const clause of dropped) {
      clause.isDropped = true;
      this.bytes -= 64 + 8 * clause.literals.length;
    }
    this.#learned = this.#learned.filter(({ isDropped }) => !isDropped);
    this.#nextReduction = Math.max(this.#nextReduction + 300, 2 * this.#learned.length);
  }
}

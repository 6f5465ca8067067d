/**
 * Maintains a topological order as edges are added, using the algorithm of Pearce & Kelly (ACM Journal of Experimental
 * Algorithmics 2006). Edges can be removed in reverse order of insertion, which leaves the order unchanged.
 */
export class IncrementalOrder {
  /** Each node's position in the order. */
  readonly position: Int32Array;
  /**
   * The edge labels (`cycleLabels`) and the nodes (`cycle`) of the cycle that the last rejected edge would have closed.
   */
  cycleLabels: readonly number[] = [];
  readonly cycle: number[] = [];
  steps = 0;
  length = 0;
  #from = new Int32Array(1024);
  #to = new Int32Array(1024);
  #label = new Int32Array(1024);
  /** For each edge, the previously added edge with the same source, and the one with the same target. */
  #nextOut = new Int32Array(1024);
  #nextIn = new Int32Array(1024);
  readonly #out: Int32Array;
  readonly #in: Int32Array;
  readonly #visited: Int32Array;
  readonly #via: Int32Array;
  #round = 0;

  /** @param order - The initial order, which must contain every node exactly once. */
  constructor(order: Int32Array) {
    const nodes = order.length;
    this.position = new Int32Array(nodes);
    for (let rank = 0; rank < nodes; rank++) this.position[order[rank]!] = rank;
    this.#out = new Int32Array(nodes).fill(-1);
    this.#in = new Int32Array(nodes).fill(-1);
    this.#visited = new Int32Array(nodes);
    this.#via = new Int32Array(nodes);
  }

  get bytes(): number {
    return 5 * this.#from.byteLength + 5 * this.position.byteLength;
  }

  /**
   * Adds an edge. If it would close a cycle, returns false and sets `cycleLabels` to the labels of the cycle's other
   * edges. The label -1 marks an unlabeled edge and is omitted.
   */
  add(from: number, to: number, label: number): boolean {
    if (this.position[from]! >= this.position[to]! && !this.#reorder(from, to)) return false;
    if (this.length === this.#from.length) this.#grow();
    const edge = this.length++;
    this.#from[edge] = from;
    this.#to[edge] = to;
    this.#label[edge] = label;
    this.#nextOut[edge] = this.#out[from]!;
    this.#nextIn[edge] = this.#in[to]!;
    this.#out[from] = edge;
    this.#in[to] = edge;
    return true;
  }

  /** Removes all edges except the first `length`. */
  truncate(length: number): void {
    while (this.length > length) {
      const edge = --this.length;
      this.#out[this.#from[edge]!] = this.#nextOut[edge]!;
      this.#in[this.#to[edge]!] = this.#nextIn[edge]!;
    }
  }

  /**
   * Moves the ancestors of `from` before the descendants of `to`. Returns false if there is a path from `to` to `from`.
   */
  #reorder(from: number, to: number): boolean {
    const later = this.#visitLater(to, from);
    if (later === undefined) return false;
    const earlier = this.#visitEarlier(from, this.position[to]!);
    const byPosition = (a: number, b: number): number => this.position[a]! - this.position[b]!;
    const nodes = [...earlier.sort(byPosition), ...later.sort(byPosition)];
    const positions = Int32Array.from(nodes, (node) => this.position[node]!).sort();
    for (const [index, node] of nodes.entries()) this.position[node] = positions[index]!;
    this.steps += nodes.length;
    return true;
  }

  /**
   * Returns the nodes reachable from `start` that come before `end` in the current order. If `end` itself is reachable,
   * records the path in `cycle` and `cycleLabels` and returns undefined.
   *
   * The recorded path should depend on as few solver decisions as possible. The search therefore follows fixed edges
   * (label -1) before edges that a decision added (label 0 or higher).
   */
  #visitLater(start: number, end: number): number[] | undefined {
    const round = ++this.#round;
    const limit = this.position[end]!;
    const found: number[] = [];
    this.#via[start] = -1;
    let frontier = [start];
    let edges: number[] = [];
    while (frontier.length > 0) {
      const labeled: number[] = [];
      for (const node of frontier) {
        if (this.#visited[node] === round) continue;
        this.#visited[node] = round;
        if (node === end) return this.#recordCycle(start, end);
        found.push(node);
        for (let edge = this.#out[node]!; edge >= 0; edge = this.#nextOut[edge]!) {
          this.steps++;
          const next = this.#to[edge]!;
          if (this.#visited[next] === round || this.position[next]! > limit) continue;
          if (this.#label[edge]! >= 0) labeled.push(edge);
          else {
            this.#via[next] = edge;
            frontier.push(next);
          }
        }
      }
      edges = labeled;
      frontier = [];
      for (const edge of edges) {
        const next = this.#to[edge]!;
        if (this.#visited[next] === round) continue;
        this.#via[next] = edge;
        frontier.push(next);
      }
    }
    return found;
  }

  #recordCycle(start: number, end: number): undefined {
    const labels = new Set<number>();
    this.cycle.length = 0;
    for (let node = end; ; node = this.#from[this.#via[node]!]!) {
      this.cycle.push(node);
      if (node === start) break;
      const label = this.#label[this.#via[node]!]!;
      if (label >= 0) labels.add(label);
    }
    this.cycleLabels = [...labels];
    return undefined;
  }

  #visitEarlier(start: number, limit: number): number[] {
    const round = ++this.#round;
    const found = [start];
    this.#visited[start] = round;
    for (const node of found) {
      for (let edge = this.#in[node]!; edge >= 0; edge = this.#nextIn[edge]!) {
        this.steps++;
        const next = this.#from[edge]!;
        if (this.#visited[next] === round || this.position[next]! < limit) continue;
        this.#visited[next] = round;
        found.push(next);
      }
    }
    return found;
  }

  #grow(): void {
    const double = (cells: Int32Array): Int32Array<ArrayBuffer> => {
      const larger = new Int32Array(2 * cells.length);
      larger.set(cells);
      return larger;
    };
    this.#from = double(this.#from);
    this.#to = double(this.#to);
    this.#label = double(this.#label);
    this.#nextOut = double(this.#nextOut);
    this.#nextIn = double(this.#nextIn);
  }
}

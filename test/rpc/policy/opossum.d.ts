declare module "opossum" {
  /** A function behind a circuit breaker: as much of its interface as the comparison needs. */
  export default class CircuitBreaker {
    constructor(action: (work: () => Promise<unknown>) => Promise<unknown>, options: { timeout: false });
    fire(work: () => Promise<unknown>): Promise<unknown>;
    shutdown(): void;
  }
}

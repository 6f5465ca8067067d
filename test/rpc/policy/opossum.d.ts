declare module "opossum" {
  /** The part of opossum's interface that the comparison tests use. */
  export default class CircuitBreaker {
    constructor(action: (work: () => Promise<unknown>) => Promise<unknown>, options: { timeout: false });
    fire(work: () => Promise<unknown>): Promise<unknown>;
    shutdown(): void;
  }
}

/** Tracks pending requests to a worker. A terminated worker never responds, so `end` settles them all. */
export interface RequestTracker {
  /** Resolves to the response, or to undefined once `end` is called. Rejects if the request fails. */
  await<T>(answer: Promise<T>): Promise<T | undefined>;
  end(): void;
}

/**
 * Creates a request tracker. It avoids racing each request against one long-lived promise, because `Promise.race` would
 * then retain every response for the worker's lifetime.
 */
export function createRequestTracker(): RequestTracker {
  const pending = new Set<() => void>();
  let isEnded = false;
  return {
    await: (response) =>
      new Promise((resolve, reject) => {
        const abandon = (): void => resolve(undefined);
        if (isEnded) abandon();
        else pending.add(abandon);
        response.then(resolve, reject).finally(() => pending.delete(abandon));
      }),
    end: () => {
      isEnded = true;
      for (const abandon of pending) abandon();
      pending.clear();
    },
  };
}

/** Tracks pending requests to a worker. A terminated worker never responds, so `end` settles them all. */
export interface Answers {
  /** Resolves to the response, or to undefined once `end` is called. Rejects if the request fails. */
  await<T>(answer: Promise<T>): Promise<T | undefined>;
  end(): void;
}

/**
 * Creates a request tracker. Using `Promise.race` with one long-lived promise would retain every response for the
 * worker's lifetime.
 */
export function createAnswers(): Answers {
  const open = new Set<() => void>();
  let isOver = false;
  return {
    await: (answer) =>
      new Promise((resolve, reject) => {
        const giveUp = (): void => resolve(undefined);
        if (isOver) giveUp();
        else open.add(giveUp);
        answer.then(resolve, reject).finally(() => open.delete(giveUp));
      }),
    end: () => {
      isOver = true;
      for (const giveUp of open) giveUp();
      open.clear();
    },
  };
}

import { useEffect, useState } from "react";

/**
 * Returns the engine's answer to a query about `subject`, or undefined until it arrives. `fetch` must be memoized: the
 * query is repeated when it changes, and the previous answer about the same subject is returned meanwhile.
 */
export function useFetched<T>(subject: object, fetch: () => Promise<T | undefined>): T | undefined {
  const [found, setFound] = useState<{ readonly subject: object; readonly answer: T }>();
  useEffect(() => {
    let isStale = false;
    void fetch().then((answer) => {
      if (!isStale && answer !== undefined) setFound({ subject, answer });
    });
    return () => {
      isStale = true;
    };
  }, [subject, fetch]);
  return found?.subject === subject ? found.answer : undefined;
}

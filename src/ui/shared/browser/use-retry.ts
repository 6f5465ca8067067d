import { useEffect, useState } from "react";

/**
 * Schedules another render shortly after each render while `isPending` is true. Used to poll for results that are
 * computed incrementally.
 */
export function useRetry(isPending: boolean): void {
  const [, renderAgain] = useState(0);
  useEffect(() => {
    if (!isPending) return;
    const timer = setTimeout(() => renderAgain((count) => count + 1), 20);
    return () => clearTimeout(timer);
  });
}

import type { ReactNode } from "react";
import { FaultIcon } from "../../shared/components/icons.tsx";

/** Label of the fault injection button. Phones show only the first word, and the rest remains for screen readers. */
export function InjectLabel(): ReactNode {
  return (
    <>
      <FaultIcon />
      <span>
        Inject<span className="word"> a fault</span>
      </span>
    </>
  );
}

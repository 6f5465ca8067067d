import type { ReactNode } from "react";
import { FaultIcon } from "../../shared/components/icons.tsx";

/** Words on the button that lists all faults; on a phone the first is visible, the rest is for screen readers. */
export function InjectWords(): ReactNode {
  return (
    <>
      <FaultIcon />
      <span>
        Inject<span className="word"> a fault</span>
      </span>
    </>
  );
}

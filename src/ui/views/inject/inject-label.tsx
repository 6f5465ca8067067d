import { ZapIcon } from "lucide-react";
import type { ReactNode } from "react";

/** Label of the fault injection button. Phones show only the first word, and the rest remains for screen readers. */
export function InjectLabel(): ReactNode {
  return (
    <>
      <ZapIcon />
      <span>
        Inject<span className="button-label"> a fault</span>
      </span>
    </>
  );
}

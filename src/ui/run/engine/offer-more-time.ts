import { formatTime } from "../../../base/index.ts";
import type { Change } from "../../../session/index.ts";
import { notify } from "../../shared/notice/notice-store.ts";

type Edit = (change: Change) => Promise<readonly unknown[]>;

/**
 * Offers to double the run's duration and then inject the fault, since a fault at the very end would have no effect.
 */
export function offerMoreTime(untilUs: number, fault: Change, edit: Edit): void {
  const longerUs = 2 * untilUs;
  notify({
    subject: "end",
    text: `The run ends here, at ${formatTime(untilUs)}. Go back to inject a fault, or`,
    action: {
      label: `let it run to ${formatTime(longerUs)}`,
      run: () => {
        const longer: Change = { do: "set", path: "run.until", value: `${longerUs / 1e6}s` };
        void edit(longer).then((errors) => (errors.length === 0 ? edit(fault) : undefined));
      },
    },
  });
}

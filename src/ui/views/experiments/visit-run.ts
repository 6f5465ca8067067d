import { goTo } from "../../shared/navigation/url.ts";
import { dismiss, notify } from "../../shared/notice/notice-store.ts";

const SUBJECT = "experiment";

/** Opens a run that an experiment has produced, with a notice that describes the run and leads back. */
export function visitRun(hash: string, description: string): void {
  const back = location.hash;
  const onArrival = (): void => {
    notify({
      subject: SUBJECT,
      text: description,
      action: { label: "Back to the results", run: () => goTo(back) },
    });
    addEventListener("hashchange", () => dismiss(SUBJECT), { once: true });
  };
  addEventListener("hashchange", onArrival, { once: true });
  goTo(hash);
}

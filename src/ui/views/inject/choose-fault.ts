import { edit } from "../../run/engine/run-controller.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { announce } from "../../shared/components/announcer.tsx";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { fullFaultLabel, type FaultChoice } from "./fault-entries.ts";
import { openFaultForm } from "./fault-menu-store.ts";

/** Executes a menu choice: opens its form, or adds its entry to the fault plan. */
export function chooseFault(choice: FaultChoice): void {
  if ("form" in choice) {
    openFaultForm(choice.form);
    return;
  }
  const atUs = choice.atUs ?? Math.ceil(playheadNow().timeUs);
  void edit({ do: "inject", atUs, yaml: choice.yaml }).then((errors) => {
    const at = formatSeconds(atUs);
    announce(
      errors.length === 0 ? `Injected at ${at} seconds: ${fullFaultLabel(choice)}` : errors[0]!.problem,
    );
  });
}

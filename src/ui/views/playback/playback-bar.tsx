import { StepBackIcon, StepForwardIcon } from "lucide-react";
import type { ReactNode } from "react";
import { formatSeconds, formatTimestamp } from "../../shared/format/time.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { useIsHidden } from "../../run/state/view-store.ts";
import { useTheme } from "../../shared/theme/theme-store.ts";
import { stepAndAnnounce } from "./step-actions.ts";
import { onDemand } from "../../shared/components/on-demand.tsx";
import { Popover } from "../../shared/components/popover.tsx";
import { formatSpeed, roundSpeed } from "../../shared/format/speed.ts";
import { Button } from "../../shared/components/controls.tsx";
import { FaultTools } from "../inject/fault-tools.tsx";
import { BasicPlaybackBar } from "./basic-playback-bar.tsx";

const PlaybackOptions = onDemand(async () => (await import("./playback-options.tsx")).PlaybackOptions);

/** The playback bar. With `compact`, it has only the play button, the timeline, and the time. */
export function PlaybackBar({ compact = false }: { readonly compact?: boolean }): ReactNode {
  const isReadOnly = useIsHidden("changes");
  const steps = (
    <div className="playback-steps">
      <Button className="icon" aria-label="Step back one event" onClick={() => stepAndAnnounce(-1)}>
        <StepBackIcon fill="currentColor" />
      </Button>
      <Button className="icon" aria-label="Step one event" onClick={() => stepAndAnnounce(1)}>
        <StepForwardIcon fill="currentColor" />
      </Button>
    </div>
  );
  return (
    <BasicPlaybackBar compact={compact} steps={!compact && steps}>
      {!compact && <Speed />}
      {!compact && !isReadOnly && <FaultTools />}
      {!compact && <ProjectedKeys />}
    </BasicPlaybackBar>
  );
}

function Speed(): ReactNode {
  const speed = usePlayhead((state) => formatSpeed(roundSpeed(state.speed)));
  return (
    <Popover
      trigger={speed}
      triggerClass="speed-now"
      triggerLabel={`Speed ${speed} and playback options`}
      label="Playback options"
      className="playback-options"
      align="end"
    >
      <PlaybackOptions />
    </Popover>
  );
}

/** Shows the main keyboard shortcuts to the audience in projector mode. */
function ProjectedKeys(): ReactNode {
  const isProjector = useTheme((state) => state.isProjector);
  if (!isProjector) return null;
  return (
    <dl className="projected-keys">
      {PROJECTED_SHORTCUTS.map(([keys, action]) => (
        <div key={action} className="row">
          <dt>
            {keys.map((key) => (
              <kbd key={key}>{key}</kbd>
            ))}
          </dt>
          <dd className="second">{action}</dd>
        </div>
      ))}
    </dl>
  );
}

const PROJECTED_SHORTCUTS: readonly (readonly [keys: readonly string[], does: string])[] = [
  [["Space"], "play"],
  [["Left", "Right"], "event"],
  [["PgUp", "PgDn"], "key event"],
  [["Ctrl+K"], "find"],
];

/** Replaces the pictures of a run until the simulation reaches the playhead. */
export function Computing(): ReactNode {
  const targetUs = usePlayhead((state) => (state.isProvisional ? state.timeUs : undefined));
  const computedUs = useRun((state) => (targetUs === undefined ? 0 : state.computedUs));
  if (targetUs === undefined || computedUs >= targetUs) return null;
  return (
    <p className="views-computing quiet">
      Computing the run up to {formatTimestamp(targetUs)}
      {computedUs > 0 && `, ${formatSeconds(computedUs, 1)} s done`}…
    </p>
  );
}

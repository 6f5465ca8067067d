import type { ReactNode } from "react";
import { Dialog } from "../../shared/components/dialog.tsx";
import { setView, useView } from "../../run/state/view-store.ts";
import { SHORTCUT_ROWS } from "../../views/playback/shortcut-table.ts";
import { Checkbox } from "../../shared/components/controls.tsx";
import "./help.css";

/** Shows the keyboard shortcuts. */
export function Help(): ReactNode {
  const singleKeys = useView((state) => state.singleKeys);
  return (
    <Dialog title="Keyboard shortcuts" className="help" onClose={() => setView({ isHelpOpen: false })}>
      <dl>
        {SHORTCUT_ROWS.map(({ keys, description, needsFocus }) => (
          <div key={keys} className={needsFocus && !singleKeys ? "off" : ""}>
            <dt>
              {keys.split(" ").map((key) => (
                <kbd key={key}>{key}</kbd>
              ))}
            </dt>
            <dd>
              {description}
              {needsFocus && <span className="quiet"> · timeline or diagram</span>}
            </dd>
          </div>
        ))}
      </dl>
      <Checkbox
        className="help-switch second"
        checked={singleKeys}
        onChange={(isOn) => setView({ singleKeys: isOn })}
      >
        Enable single-key shortcuts while the timeline or the diagram has focus
      </Checkbox>
    </Dialog>
  );
}

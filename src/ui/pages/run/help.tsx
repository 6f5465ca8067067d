import type { ReactNode } from "react";
import { Dialog } from "../../shared/components/dialog.tsx";
import { useRun } from "../../run/state/run-store.ts";
import { setView, useView } from "../../run/state/view-store.ts";
import { SHORTCUT_ROWS } from "../../views/playback/shortcut-table.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";
import "./help.css";

/** Shows the keyboard shortcuts and the run's modeling assumptions. */
export function Help(): ReactNode {
  return (
    <Dialog title="Shortcuts and assumptions" className="help" onClose={() => setView({ isHelpOpen: false })}>
      <div className="help-columns">
        <Keys />
        <Assumptions />
      </div>
    </Dialog>
  );
}

function Keys(): ReactNode {
  const singleKeys = useView((state) => state.singleKeys);
  return (
    <section>
      <h3>Keyboard shortcuts</h3>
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
      <label className="help-switch">
        <input
          type="checkbox"
          checked={singleKeys}
          onChange={(event) => setView({ singleKeys: event.currentTarget.checked })}
        />
        Enable single-key shortcuts while the timeline or the diagram has focus
      </label>
    </section>
  );
}

function Assumptions(): ReactNode {
  const assumptions = useRun((state) => state.info?.assumptions ?? []);
  if (assumptions.length === 0) return null;
  const uniqueKey = createUniqueKeys();
  return (
    <section>
      <h3>Not simulated</h3>
      <ul>
        {assumptions.map((text) => (
          <li key={text}>
            {text
              .split("`")
              .map((part, index) => (index % 2 === 0 ? part : <code key={uniqueKey(part)}>{part}</code>))}
          </li>
        ))}
      </ul>
    </section>
  );
}

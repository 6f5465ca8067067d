import type { ReactNode } from "react";
import { DEFAULT_SAVED_VIEW } from "../../run/link/link-state.ts";
import { linkHash } from "../../run/link/write-link.ts";
import { goTo } from "../../shared/navigation/url.ts";
import { PAIR, pairs, pairRun, type Pair } from "./pairs.ts";
import { scenarioFile } from "../../shared/catalog/scenarios.ts";

/** Lists predefined comparisons. Each opens two synchronized runs at the time when they differ. */
export function SideBySide(): ReactNode {
  return (
    <section className="site-section" aria-label="Side by side">
      <header>
        <h2>Side by side</h2>
        <p>Two synchronized runs with one difference</p>
      </header>
      <ul className="site-cards">
        {pairs.map((pair) => (
          <li key={pair.title} className="site-card">
            <button type="button" onClick={() => void openPair(pair)}>
              <b>{pair.title}</b>
            </button>
            <p>{pair.description}</p>
          </li>
        ))}
      </ul>
    </section>
  );
}

async function openPair(pair: Pair): Promise<void> {
  const hash = await pairHash(pair);
  if (hash !== undefined) goTo(hash);
}

/** Returns the URL fragment that opens both runs. */
async function pairHash(pair: Pair): Promise<string | undefined> {
  const [first, second] = await Promise.all(pair.sides.map(({ scenario }) => scenarioFile(scenario)));
  if (first === undefined || second === undefined) return undefined;
  const position = {
    timeUs: pair.atUs,
    selection: { kind: "node", node: 0 },
    view: DEFAULT_SAVED_VIEW,
    compared: PAIR.compared,
  } as const;
  return linkHash({ run: pairRun(pair, first, second.text), position }, first.text);
}

import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

export interface SpinModel {
  /** Explores the full state space once. */
  readonly search: () => { readonly states: number; readonly bytes: number };
  readonly remove: () => void;
}

/** Compiles a Spin verifier for two-phase commit. Returns undefined if Spin or GCC is missing. */
export function buildSpinModel(managers: number): SpinModel | undefined {
  const folder = mkdtempSync(join(tmpdir(), "lightcone-spin-"));
  const run = (command: string, ...words: readonly string[]) =>
    spawnSync(command, words, { cwd: folder, encoding: "utf8" });
  const remove = (): void => rmSync(folder, { recursive: true });
  writeFileSync(join(folder, "model.pml"), promela(managers));
  const isBuilt =
    run("spin", "-a", "model.pml").status === 0 &&
    run("gcc", "-O3", "-DSAFETY", "-DNOREDUCE", "-DMEMLIM=8000", "-o", "pan", "pan.c").status === 0;
  if (!isBuilt) {
    remove();
    return undefined;
  }
  return { search: () => parseSpinReport(run("./pan", "-m100000", "-w22").stdout), remove };
}

function parseSpinReport(report: string): ReturnType<SpinModel["search"]> {
  const numberBefore = (words: string): number =>
    Number(new RegExp(`([\\d.]+)\\s+${words}`).exec(report)?.[1] ?? Number.NaN);
  const states = numberBefore("states, stored");
  return { states, bytes: (numberBefore("total actual memory usage") * 2 ** 20) / states };
}

/**
 * Generates Promela for Gray & Lamport's TwoPhase specification. Sent messages are never removed, and each action is
 * one atomic step.
 */
function promela(managers: number): string {
  const actions = Array.from({ length: managers }, (_, manager) => {
    const bit = 1 << manager;
    return `  :: d_step { rm[${manager}] == 0 -> rm[${manager}] = 1; sent = sent | ${bit} }
  :: d_step { rm[${manager}] == 0 -> rm[${manager}] = 3 }
  :: d_step { tm == 0 && (sent & ${bit}) -> prepared = prepared | ${bit} }
  :: d_step { commit -> rm[${manager}] = 2 }
  :: d_step { abort -> rm[${manager}] = 3 }`;
  });
  return `byte rm[${managers}]; byte tm; short prepared; short sent; bit commit; bit abort;
active proctype system() {
end: do
  :: d_step { tm == 0 && prepared == ${(1 << managers) - 1} -> tm = 1; commit = 1 }
  :: d_step { tm == 0 -> tm = 2; abort = 1 }
${actions.join("\n")}
  od
}
`;
}

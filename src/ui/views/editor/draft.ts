import { create } from "zustand";
import type { InputError } from "../../../base/index.ts";
import { checkText, edit } from "../../run/engine/run-controller.ts";
import { openCorrected } from "../file-import/opened-file.ts";
import { announce } from "../../shared/components/announcer.tsx";
import { runNow, useRun, type RunState } from "../../run/state/run-store.ts";
import { setView } from "../../run/state/view-store.ts";

/**
 * The text in the editor, which need not be the run's:
 *
 *   typed ──60 ms──▶ checked by the engine ──400 ms without typing, nothing wrong──▶ an edit of the run
 *
 * Invalid text stays here with its errors, and the run stays that of the last valid text. When the run's text changes
 * from elsewhere (a fault, undo, another branch) the editor follows, unless there is unsaved text here: then both
 * are kept, and the reader chooses.
 *
 * A document that could not be opened is corrected here: it has no run, and opens as soon as nothing is wrong with it.
 */
export interface Draft {
  readonly text: string;
  /** The run's text that this one was written over. */
  readonly base: string;
  /** Errors of `checked`. */
  readonly errors: readonly InputError[];
  /** The text that was checked last; another than `text` while typing. */
  readonly checked: string | undefined;
  /** The run's text, when it changed while there was text here that is not saved. */
  readonly theirs: string | undefined;
}

/** Pause that ends a burst of typing, ms: problems appear within 150 ms. */
const CHECK_AFTER_MS = 60;
/** Without typing for so long a valid text becomes the run's, ms. */
const APPLY_AFTER_MS = 400;

const empty: Draft = { text: "", base: "", errors: [], checked: undefined, theirs: undefined };

export const useDraft = create<Draft>(() => empty);
const draftNow = (): Draft => useDraft.getState();

let checkTimer: ReturnType<typeof setTimeout> | undefined;
let applyTimer: ReturnType<typeof setTimeout> | undefined;
/** The text that the run is being changed to: it comes back as the run's, and is no change from elsewhere. */
let sent: string | undefined;

if (runNow().refused === undefined) follow(runNow().info?.text);
else correct(runNow());
// The engine loads what it needs for texts that may name anything with the first that it checks: before the first mistake.
if (draftNow().text !== "") void checkText(draftNow().text);
useRun.subscribe((run, before) => {
  const { info, refused } = run;
  if (refused !== undefined) {
    if (refused !== before.refused) correct(run);
  } else if (before.refused !== undefined) adopt(info?.text ?? draftNow().text);
  else if (info?.text !== before.info?.text) follow(info?.text);
});

export function isSaved({ text, base }: Draft): boolean {
  return text === base;
}

/** The reader wrote something. */
export function write(text: string): void {
  if (text === draftNow().text) return;
  useDraft.setState({ text });
  clearTimeout(checkTimer);
  clearTimeout(applyTimer);
  checkTimer = setTimeout(() => void check(), CHECK_AFTER_MS);
  applyTimer = setTimeout(() => void apply(), APPLY_AFTER_MS);
}

/** Replaces unsaved text with the run's text. */
export function takeTheirs(): void {
  const { theirs, base } = draftNow();
  adopt(theirs ?? base);
}

/** Keeps the text written here; it becomes the run's when it is valid. */
export function keepMine(): void {
  const { theirs, base } = draftNow();
  useDraft.setState({ base: theirs ?? base, theirs: undefined });
  void apply();
}

function follow(text: string | undefined): void {
  if (text === undefined) return;
  const draft = draftNow();
  if (text === draft.text || text === sent) useDraft.setState({ base: text, theirs: undefined });
  // A version 1 draft comes back converted to version 2.
  else if (isSaved(draft) || draft.text === sent) adopt(text);
  else useDraft.setState(text === draft.base ? { theirs: undefined } : { theirs: text });
}

/** A text that a run has is valid: it is the run's. */
function adopt(text: string): void {
  clearTimeout(checkTimer);
  clearTimeout(applyTimer);
  useDraft.setState({ text, base: text, errors: [], checked: text, theirs: undefined });
}

/** Takes the text of a document that could not be opened, with its mistakes. */
function correct({ refused, errors }: RunState): void {
  const text = refused?.text ?? "";
  useDraft.setState({ text, base: "", errors, checked: text, theirs: undefined });
  // The list of mistakes may have been closed before the editor was there.
  if (errors.length === 0) void check();
}

async function check(): Promise<readonly InputError[] | undefined> {
  const { text } = draftNow();
  const errors = await checkText(text);
  if (errors === undefined || text !== draftNow().text) return undefined;
  useDraft.setState({ errors, checked: text });
  followMistakes(errors);
  return errors;
}

/** The list above the editor of a refused document is of the text as it is now; it goes when the document opens. */
function followMistakes(errors: readonly InputError[]): void {
  const { refused, errors: listed } = runNow();
  if (refused === undefined || listed.length === 0 || errors.length === 0) return;
  useRun.setState({ errors: errors.map((error) => ({ ...error, file: refused.file })) });
}

async function apply(): Promise<void> {
  const { text, base, theirs } = draftNow();
  if (text === base || theirs !== undefined) return;
  const errors = draftNow().checked === text ? draftNow().errors : await check();
  if (errors === undefined || errors.length > 0 || text !== draftNow().text) return;
  const { refused: corrected } = runNow();
  if (corrected !== undefined) {
    setView({ tab: "scenario" });
    openCorrected(corrected.file, text);
    return;
  }
  sent = text;
  const refused = await edit({ do: "text", text, usesFileSeed: true }, false);
  sent = undefined;
  if (text !== draftNow().text) return;
  useDraft.setState({ errors: refused, checked: text });
  if (isSaved(draftNow())) announce("The run follows the edited text");
}

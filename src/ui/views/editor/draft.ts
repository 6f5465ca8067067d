import { create } from "zustand";
import { hashValue, type InputError } from "../../../base/index.ts";
import { createPersistedStore } from "../../shared/browser/persisted-store.ts";
import { debouncedEdits } from "../../run/engine/connection.ts";
import { checkText } from "../../run/engine/run-controller.ts";
import { edit } from "../../run/engine/run-edits.ts";
import { openCorrected } from "../file-import/opened-file.ts";
import { announce } from "../../shared/components/announcer.tsx";
import { runNow, useRun, type RunState } from "../../run/state/run-store.ts";

/**
 * The editor's text, which may differ from the run's scenario:
 *
 *     edit ──60 ms──▶ validate ──400 ms idle, no errors──▶ apply to the run
 *
 * Invalid text stays in the draft with its errors, and the run keeps the last valid text. When the run's text changes
 * externally (a fault, undo, or a branch switch), the editor follows. If there are unsaved edits, both versions are
 * retained and the user chooses one.
 *
 * A scenario that failed to open is also fixed here. It has no run, and opens as soon as it is valid.
 */
export interface Draft {
  readonly text: string;
  /** The open run's scenario YAML, as it was before the edits in this draft. */
  readonly base: string;
  /** Validation errors found in `checked`, the most recently validated text. */
  readonly errors: readonly InputError[];
  /** Most recently validated text. Differs from `text` during typing. */
  readonly checked: string | undefined;
  /**
   * The other side of an edit conflict. If the run's scenario changes outside the editor (through an undo, for example)
   * while the draft has unsaved edits, this holds the changed YAML. Undefined if there is no conflict.
   */
  readonly theirs: string | undefined;
}

/**
 * Debounce delay for validation. The goal is to show errors within 150 ms of a keystroke, including the time that
 * validation itself takes.
 */
const CHECK_AFTER_MS = 40;
/** Idle time after which valid text is applied to the run. */
const APPLY_AFTER_MS = 400;

const empty: Draft = { text: "", base: "", errors: [], checked: undefined, theirs: undefined };

export const useDraft = create<Draft>(() => empty);
const currentDraft = (): Draft => useDraft.getState();

let checkTimer: ReturnType<typeof setTimeout> | undefined;
let applyTimer: ReturnType<typeof setTimeout> | undefined;
/**
 * The text that the editor is currently applying to the run. When the run's text changes to this value, the change is
 * not treated as external.
 */
let sent: string | undefined;

const MAX_STORED_DRAFTS = 50;

/**
 * Text that has not been applied, with the hash of the scenario it is based on. Applied edits are part of the URL, but
 * without this store, invalid text would be lost on navigation or reload. During a conflict, the text is stored for
 * both versions of the scenario, and the entry for the changed version includes the original as `base`.
 */
const storedDrafts = createPersistedStore<{
  readonly drafts: readonly (readonly [key: string, text: string, base?: string])[];
}>("lightcone-drafts", { drafts: [] });
/** Whether the draft is being replaced because another scenario has opened. The stored draft then stays as it is. */
let isSwitching = false;

/** Returns the run's current text, which a reload opens. */
const runTextOf = ({ base, theirs }: Draft): string => theirs ?? base;

useDraft.subscribe((draft, before) => {
  const { text, base, theirs } = draft;
  if (isSwitching || (text === before.text && base === before.base && theirs === before.theirs)) return;
  const keys = [base, runTextOf(draft), before.base, runTextOf(before)].map((one) => hashValue(one));
  const others = storedDrafts.getState().drafts.filter(([key]) => !keys.includes(key));
  const conflict = theirs === undefined ? [] : [[hashValue(theirs), text, base] as const];
  const own = isSaved(draft) ? [] : [...conflict, [hashValue(base), text] as const];
  storedDrafts.setState({ drafts: [...own, ...others].slice(0, MAX_STORED_DRAFTS) });
});

// Applying the text of a rejected scenario would navigate to it.
debouncedEdits.add(async () => runNow().rejectedSource ?? (await apply()));
load(runNow());
// Validate a text with an unknown key now, and ignore the result. The first error is slow, because the engine has to load
// modules and list the format's keys, and the user should not have to wait for that.
if (currentDraft().text !== "") void checkText(`${currentDraft().text}\nunknown: 0`);
useRun.subscribe((run, before) => {
  const { info, rejectedSource } = run;
  if (rejectedSource !== before.rejectedSource) load(run);
  else if (rejectedSource !== undefined || info === undefined) return;
  else if (before.info === undefined) load(run);
  else if (info.text !== before.info.text) follow(info.text);
});

export function isSaved({ text, base }: Draft): boolean {
  return text === base;
}

/** Stores the user's edit in the draft. After short delays, the text is validated and then applied to the run. */
export function write(text: string): void {
  if (text === currentDraft().text) return;
  useDraft.setState({ text });
  clearTimeout(checkTimer);
  clearTimeout(applyTimer);
  checkTimer = setTimeout(() => void check(), CHECK_AFTER_MS);
  applyTimer = setTimeout(() => void apply(), APPLY_AFTER_MS);
}

/** Discards the unsaved edits and loads the open run's current scenario YAML into the editor. */
export function takeTheirs(): void {
  adopt(runTextOf(currentDraft()));
}

/**
 * Resolves a conflict in favor of the editor's text, overriding the change that was made to the scenario outside the
 * editor. The text is applied to the run if it is valid.
 */
export function keepMine(): void {
  useDraft.setState({ base: runTextOf(currentDraft()), theirs: undefined });
  void apply();
}

/** Loads the text of a scenario that has opened or failed to open, or the user's unfinished edit of it. */
function load({ info, opened, rejectedSource, errors }: RunState): void {
  const text = (rejectedSource ?? info)?.text;
  if (text === undefined) return;
  // The run may have changed before this module loaded.
  const stored = storedDraftOf(text) ?? storedDraftOf((rejectedSource ?? opened)?.text ?? text);
  isSwitching = true;
  adopt(text);
  if (stored !== undefined && stored.base !== text) useDraft.setState({ base: stored.base, theirs: text });
  isSwitching = false;
  if (rejectedSource !== undefined) useDraft.setState({ errors });
  // The error list may have been dismissed before the editor loaded.
  if (rejectedSource !== undefined && errors.length === 0) void check();
  write(stored?.text ?? text);
}

function storedDraftOf(runText: string): Pick<Draft, "text" | "base"> | undefined {
  const hash = hashValue(runText);
  const [, text, base = runText] = storedDrafts.getState().drafts.find(([key]) => key === hash) ?? [];
  return text === undefined ? undefined : { text, base };
}

function follow(text: string): void {
  const draft = currentDraft();
  if (text === draft.text || text === sent) useDraft.setState({ base: text, theirs: undefined });
  // The engine converts a scenario in format version 1 to version 2, so the run's text can differ from the text that
  // was sent. Adopt the converted text.
  else if (isSaved(draft) || draft.text === sent) adopt(text);
  else useDraft.setState(text === draft.base ? { theirs: undefined } : { theirs: text });
}

/** Replaces the draft with a scenario's text. */
function adopt(text: string): void {
  clearTimeout(checkTimer);
  clearTimeout(applyTimer);
  useDraft.setState({ text, base: text, errors: [], checked: text, theirs: undefined });
}

async function check(): Promise<readonly InputError[] | undefined> {
  const { text } = currentDraft();
  const errors = await checkText(text);
  if (errors === undefined || text !== currentDraft().text) return undefined;
  useDraft.setState({ errors, checked: text });
  syncErrorList(errors);
  return errors;
}

/**
 * Keeps the error list of a rejected scenario in sync with the edited text. The list disappears when the scenario
 * opens.
 */
function syncErrorList(errors: readonly InputError[]): void {
  const { rejectedSource, errors: listed } = runNow();
  if (rejectedSource === undefined || listed.length === 0 || errors.length === 0) return;
  useRun.setState({ errors: errors.map((error) => ({ ...error, file: rejectedSource.file })) });
}

async function apply(): Promise<void> {
  // Send one text at a time. Otherwise, the response to the first would be taken for an external change.
  if (sent !== undefined) {
    applyTimer = setTimeout(() => void apply(), CHECK_AFTER_MS);
    return;
  }
  const { text, base, theirs } = currentDraft();
  if (text === base || theirs !== undefined) return;
  const errors = currentDraft().checked === text ? currentDraft().errors : await check();
  if (errors === undefined || errors.length > 0 || text !== currentDraft().text) return;
  const { rejectedSource: corrected } = runNow();
  if (corrected !== undefined) {
    useDraft.setState({ base: text });
    return openCorrected(corrected.file, text);
  }
  sent = text;
  const editErrors = await edit({ do: "text", text, usesFileSeed: true }, false);
  sent = undefined;
  if (text !== currentDraft().text) return;
  useDraft.setState({ errors: editErrors, checked: text });
  if (isSaved(currentDraft())) announce("The run now uses the edited text");
}

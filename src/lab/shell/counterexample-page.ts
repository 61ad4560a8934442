import { recordingIn } from '../counterexample/link.ts';
import * as text from '../texts/counterexample.ts';
import { CounterexampleViewer } from '../counterexample/viewer.ts';
import { StartError } from '../site/start-error.ts';
import type { LabApp } from './app.ts';

/** Replaces the lab with the counterexample in a link's fragment. Throws a `StartError` if the link is unusable. */
export async function showCounterexample(app: LabApp, fragment: string): Promise<void> {
  const recording = await recordingIn(fragment);
  if (typeof recording === 'string')
    throw new StartError(text.cannotOpen, [text.problems[recording]], text.searchAgain);
  document.title = text.title(recording.violation.invariant);
  const viewer = new CounterexampleViewer(recording);
  // All of its buttons only move through the steps.
  viewer.toggleAttribute('data-repeatable', true);
  app.replaceWith(viewer);
}

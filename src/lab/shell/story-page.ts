import { pathTo, replaceFragment } from '../site/address-bar.ts';
import { ActionEvent, type Action } from '../common/action.ts';
import type { LabApp } from './app.ts';
import { StoryDialog, type StoryChoice } from '../stories/story-dialog.ts';

let isOpen = false;

/** Plays a story in a dialog. `isLinked`: the page was opened from a story link, so it has no node. */
export async function showStory(real: LabApp, name: string, isLinked: boolean): Promise<void> {
  // Ignore a second click while the story is still loading.
  if (isOpen) return;
  isOpen = true;
  const dialog = new StoryDialog();
  dialog.hasNode = real.controller !== null;
  try {
    await dialog.load(name);
    document.body.append(dialog);
    await new Promise((resolve) => dialog.addEventListener('close', resolve));
  } finally {
    dialog.remove();
    isOpen = false;
  }
  if (isLinked) replaceFragment('');
  leave(real, dialog.choice, isLinked);
}

function leave(real: LabApp, choice: StoryChoice | null, isLinked: boolean): void {
  const ask = (action: Action): boolean => real.dispatchEvent(new ActionEvent(action));
  if (choice === 'tab') {
    if (real.controller === null) location.assign(pathTo(null));
    else ask({ kind: 'open-tab' });
  } else if (isLinked) ask({ kind: 'simulate', place: choice ?? 'rules' });
  else if (choice === 'lessons')
    document.querySelector<LabApp>('tabraft-app:not([hidden])')?.showPlace(choice);
}

import { pathTo, replaceFragment } from '../site/address-bar.ts';
import { ActionEvent, type Action } from '../common/action.ts';
import type { LabApp } from './app.ts';
import { StoryDialog, type StoryChoice } from '../stories/story-dialog.ts';

let isOpen = false;

/** Plays a story above the page. `isLinked`: the address names the story, so this tab has no node behind it. */
export async function showStory(real: LabApp, name: string, isLinked: boolean): Promise<void> {
  // A second click can come while the first one still loads.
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

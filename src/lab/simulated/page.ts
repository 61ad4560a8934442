import type { ActionEvent } from '../common/action.ts';
import { App } from '../shell/app.ts';
import type { SimulateWish } from './contract.ts';
import { SimulatedController } from './controller.ts';
import './free-play.ts';
import './rule-switches.ts';
import * as text from './texts/player.ts';
import './time-bar.ts';

/** The page draws its words this often. The diagram moves with every frame. */
const REFRESH_MS = 80;
/** A longer time between two frames is not made up. */
const MAX_FRAME_MS = 100;

let shown: { readonly app: App; readonly controller: SimulatedController } | null = null;

/** Shows the simulated cluster in place of the real one, whose node keeps running. */
export async function showSimulated(real: App, { lesson, place, link }: SimulateWish): Promise<void> {
  shown ??= createPage(real);
  const { app, controller } = shown;
  if (real.controller === null) document.title = text.title;
  if (link !== undefined) app.here = 'play';
  if (!real.hidden) await swap(real, app);
  if (place !== undefined) app.showPlace(place);
  if (lesson !== undefined) {
    // A lesson gives the focus to its button, unless something else has it.
    app.blur();
    app.showPlace('lessons');
    controller.lesson({ do: 'begin', name: lesson });
  }
  if (link !== undefined) controller.steer({ do: 'open', link });
}

function createPage(real: App): NonNullable<typeof shown> {
  const controller = new SimulatedController(location.origin + location.pathname);
  const app = new App(true);
  app.controller = controller;
  app.hidden = true;
  controller.playback.subscribe(() => app.requestUpdate());
  app.addEventListener('tabraft-action', ({ detail }: ActionEvent) => {
    // On a small screen, the violation would be out of sight.
    if (detail.kind === 'steer' && detail.steer.do === 'break') scrollTo(0, 0);
    if (detail.kind !== 'show-real') return;
    // A page that was opened by the link to a moment has no node yet.
    if (real.controller === null) location.assign(location.pathname + location.search);
    else void swap(app, real);
  });
  real.after(app);
  runFrames(app, controller);
  return { app, controller };
}

/** The pressed button is gone, so the focus goes to the top of the other page. */
async function swap(from: App, to: App): Promise<void> {
  from.hidden = true;
  to.hidden = false;
  to.requestUpdate();
  await to.updateComplete;
  to.tabIndex = -1;
  to.focus({ preventScroll: true });
  scrollTo(0, 0);
}

/** Virtual time stands still while the page or the simulated cluster is hidden. */
function runFrames(app: App, controller: SimulatedController): void {
  let last = performance.now();
  let refreshedAt = 0;
  const onFrame = (now: number): void => {
    if (!app.hidden) void controller.player.onFrame(Math.min(MAX_FRAME_MS, Math.max(0, now - last)));
    last = now;
    if (now - refreshedAt >= REFRESH_MS) {
      refreshedAt = now;
      controller.refresh();
    }
    requestAnimationFrame(onFrame);
  };
  requestAnimationFrame(onFrame);
}

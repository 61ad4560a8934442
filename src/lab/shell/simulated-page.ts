import { addressedView, pathTo, replaceView } from '../site/address-bar.ts';
import { challengeNamedBy } from '../simulated/challenges.ts';
import '../play/challenges.ts';
import type { ActionEvent } from '../common/action.ts';
import { TabMemory } from '../common/tab-memory.ts';
import { LabApp } from './app.ts';
import { destinationOf, viewName, sectionNamed } from './sections/views.ts';
import type { SimulateWish } from '../model/simulation.ts';
import { keep, restore, SimulatedController, type KeptRun } from '../simulated/controller.ts';
import { FIRST_MODULE_SETUP, FIRST_SETUP, type LoadModule } from '../simulated/player.ts';
import { loadConfig } from '../site/load-config.ts';
import { partsOf } from '../../harness/module/path.ts';
import '../play/free-play.ts';
import * as text from '../texts/simulated.ts';
import '../play/time-bar.ts';

/** The refresh interval for text. The diagram animates on every frame. */
const REFRESH_MS = 80;
/** Caps the elapsed time per frame, so that the simulation does not jump after a stall. */
const MAX_FRAME_MS = 100;

interface Page {
  readonly app: LabApp;
  readonly controller: SimulatedController;
}

let shown: Page | null = null;

/** Shows the simulated cluster in place of the real one, whose node keeps running. */
export async function showSimulated(real: LabApp, { lesson, place, link }: SimulateWish): Promise<void> {
  const isNew = shown === null;
  const page = (shown ??= createPage(real));
  const { app, controller } = page;
  const kept = isNew ? keptRunOf(page, link) : null;
  const hasModule = isNew && lesson === undefined && real.showsModule;
  const addressed = destinationOf(addressedView());
  if (isNew && real.controller === null) {
    document.title = text.title;
    startAt(app, place ?? (addressed.isSimulated ? addressed.place : 'play'));
  }
  if (kept !== null && lesson === undefined) controller.report(restore(controller, kept));
  else if (link !== undefined) controller.report(openLink(page, link, addressed.isSimulated));
  else if (hasModule) controller.report(controller.player.start(FIRST_MODULE_SETUP, false));
  const wanted = lesson === undefined ? (place ?? (hasModule ? 'play' : undefined)) : 'lessons';
  app.arriveAt(wanted ?? app.here);
  if (!real.hidden) await swap(real, app);
  if (wanted !== undefined) app.showPlace(wanted);
  if (lesson !== undefined) {
    // Release focus, because a lesson focuses its button only if nothing else has focus.
    app.blur();
    controller.lesson({ do: 'begin', name: lesson });
  }
}

/** Shows the real cluster again. */
export async function showReal(real: LabApp, place: string): Promise<void> {
  // A page opened from a simulation link has no node, so load the normal page to start one.
  if (real.controller === null) {
    location.assign(pathTo(null));
    return;
  }
  real.arriveAt(place);
  if (shown !== null) await swap(shown.app, real);
}

/** Replaces the link's history entry with its first view, so that pressing Back once leaves the page. */
function startAt(app: LabApp, place: string): void {
  replaceView(viewName({ isSimulated: true, place }));
  app.here = sectionNamed(place, true);
}

async function openLink({ app, controller }: Page, link: string, namesView: boolean): Promise<void> {
  await controller.perform({ do: 'open', link });
  if (namesView || challengeNamedBy(controller.player.timeline.setup) === undefined) return;
  startAt(app, 'challenges');
  app.showPlace('challenges');
}

/** Starts saving the run across reloads. Returns the previously saved run, unless a newly opened link replaces it. */
function keptRunOf({ app, controller }: Page, link: string | undefined): KeptRun | null {
  // A run whose module could not be loaded gets another chance after the next reload.
  const read = (): { run?: KeptRun; link?: string | undefined } =>
    controller.player.isStandIn ? before : { run: keep(controller), link };
  const { before } = new TabMemory(app, 'simulated-run', read);
  const [navigation] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
  const isNewLink = link !== undefined && (link !== before.link || navigation?.type === 'navigate');
  return isNewLink ? null : (before.run ?? null);
}

function createPage(real: LabApp): Page {
  const loadModule: LoadModule = async (insists) => {
    const { algorithm } = await loadConfig();
    if (algorithm === undefined) return text.noModule;
    controller.algorithmFile = partsOf(algorithm).file;
    return (await import('../simulated/module.ts')).loadModule(algorithm, insists);
  };
  const controller = new SimulatedController(location.origin + location.pathname, loadModule);
  controller.algorithmFile = real.controller?.view.algorithmFile;
  Object.defineProperty(window, 'tabraftSimulated', { get: () => controller.api });
  const app = new LabApp(true);
  app.controller = controller;
  app.hidden = true;
  controller.playback.subscribe(() => app.requestUpdate());
  app.addEventListener('tabraft-action', ({ detail }: ActionEvent) => {
    if (detail.kind === 'show-real') void showReal(real, real.here);
  });
  app.addEventListener('tabraft-algorithm', ({ detail }) => {
    const wantsModule = detail === 'custom';
    if (wantsModule !== (controller.player.timeline.setup.kind === 'module'))
      controller.steer({ do: 'start', setup: wantsModule ? FIRST_MODULE_SETUP : FIRST_SETUP });
  });
  real.after(app);
  runFrames(app, controller);
  return { app, controller };
}

/** Switches pages. The pressed button is now hidden, so focus moves to the top of the new page. */
async function swap(from: LabApp, to: LabApp): Promise<void> {
  from.hidden = true;
  to.hidden = false;
  to.requestUpdate();
  await to.updateComplete;
  to.tabIndex = -1;
  to.focus({ preventScroll: true });
  scrollTo(0, 0);
}

/** Advances the simulation on each animation frame. It pauses while the page or the simulated cluster is hidden. */
function runFrames(app: LabApp, controller: SimulatedController): void {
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

import type { PageConfig } from '../shared/config/schema.ts';
import { findMissingNeed, type MissingNeed, type Fragment } from '../tab/index.ts';
import { SIGNALING_PATH } from '../../signaling/protocol/messages.ts';
import { addressedView, followHistory, pushView, replaceView } from './site/address-bar.ts';
import { classLinkIn } from './real/viewers/link.ts';
import { LabController } from './real/controller.ts';
import { loadConfig } from './site/load-config.ts';
import { prepareWorker } from './real/node-worker.ts';
import { OfflineCopy } from './site/offline-copy.ts';
import { fatalOf, StartError } from './site/start-error.ts';
import './shell/app.ts';
import type { LabApp } from './shell/app.ts';
import type { SimulateWish } from './model/simulation.ts';
import { closeDialogs } from './shell/close-dialogs.ts';
import { guardDoubleClicks } from './shell/double-click.ts';
import { destinationOf, viewName } from './shell/sections/views.ts';

const NEEDS: Readonly<Record<MissingNeed['kind'], readonly [title: string, advice: string]>> = {
  page: ['This page requires a browser', 'Open it in a browser.'],
  'secure-address': [
    'This address is not secure',
    'On the server’s machine, open it at localhost. For other devices, start the server with npm start ' +
      '-- --https --host 0.0.0.0 (or npx --no-install tabraft --https --host 0.0.0.0 if you installed the ' +
      'package), and open an https: address that it prints.',
  ],
  feature: ['This browser cannot run a node', 'Update it, or open this page in another one.'],
  storage: [
    'Browser storage is unavailable',
    'A node keeps its log in the browser. Allow cookies and site data for this site in the browser’s settings, or free some disk space. Then reload.',
  ],
};

async function requireNeeds(): Promise<void> {
  const missing = await findMissingNeed();
  if (missing === null) return;
  const [title, advice] = NEEDS[missing.kind];
  throw new StartError(title, [missing.reason], advice);
}

function signalingUrl(config: PageConfig): string {
  if (config.signaling.url !== null) return config.signaling.url;
  const url = new URL(`.${SIGNALING_PATH}`, location.href);
  url.protocol = url.protocol === 'https:' ? 'wss:' : 'ws:';
  return url.href;
}

async function start(): Promise<void> {
  const app = document.querySelector('tabraft-app');
  if (app === null) throw new Error('index.html has no <tabraft-app>');
  try {
    await requireNeeds();
    const copy = new OfflineCopy();
    prepareWorker();
    const config = await loadConfig();
    await LabController.open(config, signalingUrl(config), copy, (controller) => {
      window.tabraft = controller.api;
      app.controller = controller;
      openFirstView(app, controller);
      onConnected(controller, () => copy.check());
    });
    copy.start(config);
    if (destinationOf(addressedView()).isSimulated) void withApp(showAddressed);
  } catch (error) {
    app.fatal = fatalOf(error);
  }
}

/** If the link contains another device's pairing code, opens the Join section to answer it. */
function openFirstView(app: LabApp, { carriedLink }: LabController): void {
  const first = destinationOf(carriedLink === null ? addressedView() : 'join');
  replaceView(viewName(first));
  if (!first.isSimulated) app.arriveAt(first.place);
}

async function showAddressed(real: LabApp): Promise<void> {
  const needsSimulator = real.hidden !== false || destinationOf(addressedView()).isSimulated;
  const simulator = needsSimulator ? await import('./shell/simulated-page.ts') : null;
  // Read the URL again, because the user may have navigated while the simulator was loading.
  const { isSimulated, place } = destinationOf(addressedView());
  if (simulator === null) real.showPlace(place);
  else if (isSimulated) await simulator.showSimulated(real, { place });
  else await simulator.showReal(real, place);
}

/** Calls `act` on every signaling connection, even the first: the server may have changed since the page loaded. */
function onConnected(controller: LabController, act: () => void): void {
  let wasConnected = false;
  controller.subscribe(() => {
    const isConnected = controller.view.signaling.state === 'connected';
    if (isConnected && !wasConnected) act();
    wasConnected = isConnected;
  });
}

// Reload a page restored from the back/forward cache: its connections are closed, and another tab may hold its lock.
addEventListener('pageshow', (event) => {
  if (event.persisted) location.reload();
});
guardDoubleClicks(document.body);
const isCounterexample = /^#counterexample(=|%3D)/i.test(location.hash);
followHistory(() => {
  closeDialogs(document);
  // Skip navigation on a student's page and in a counterexample, which have no views to switch between.
  if (classLinkIn(location.hash) === null && !isCounterexample) void withApp(showAddressed);
});
document.body.addEventListener('tabraft-arrived', ({ detail }) => pushView(viewName(detail)));

/** Opens a class link, which mirrors the teacher's page. */
async function follow(link: Fragment): Promise<void> {
  const app = document.querySelector('tabraft-app');
  if (app === null) throw new Error('index.html has no <tabraft-app>');
  try {
    const [{ followClass }, config] = await Promise.all([import('./classroom/page.ts'), loadConfig()]);
    await followClass(link, config, signalingUrl(config), app);
  } catch (error) {
    app.fatal = fatalOf(error);
  }
}

/** The simulator is loaded only when it is used. */
function simulate(wish: SimulateWish): Promise<void> {
  return withApp(async (app) => (await import('./shell/simulated-page.ts')).showSimulated(app, wish));
}

function tell(name: string, isLinked: boolean): Promise<void> {
  return withApp(async (app) => (await import('./shell/story-page.ts')).showStory(app, name, isLinked));
}

function watch(fragment: string): Promise<void> {
  return withApp(async (app) =>
    (await import('./shell/counterexample-page.ts')).showCounterexample(app, fragment),
  );
}

async function withApp(act: (app: LabApp) => Promise<void>): Promise<void> {
  const app = document.querySelector('tabraft-app');
  if (app === null) throw new Error('index.html has no <tabraft-app>');
  try {
    await act(app);
  } catch (error) {
    app.fatal = fatalOf(error);
  }
}

document.body.addEventListener('tabraft-action', ({ detail }) => {
  if (detail.kind === 'simulate') void simulate(detail);
  if (detail.kind === 'story') void tell(detail.name, false);
});

const classLink = classLinkIn(location.hash);
const story = /^#story(?:=|%3D)([\w-]*)/i.exec(location.hash)?.[1];
// A link to a simulated moment, a story or a counterexample needs no node, storage or server.
if (/^#s(=|%3D)/i.test(location.hash)) void simulate({ link: location.hash });
else if (story !== undefined) void tell(story, true);
else if (isCounterexample) void watch(location.hash);
else void (classLink === null ? start() : follow(classLink));

import { AsyncLocalStorage } from 'node:async_hooks';
import { vi } from 'vitest';
import { createChannel } from '../../../src/sim/threads/port.ts';
import type { Thread } from '../../../src/sim/threads/thread.ts';

/** What the browser's globals mean to the code of one simulated page or worker. */
export interface Realm {
  readonly thread: Thread;
  readonly events: EventTarget;
  readonly location: Pick<Location, 'hash' | 'origin' | 'pathname' | 'search' | 'reload'>;
  /** The inner end of the channel to the worker of the consistency tests. */
  testPort?: MessagePort;
}

const realms = new AsyncLocalStorage<Realm>();
/** The page's clock never runs backwards, so each run begins later than the one before. */
let startMs = 0;
const RUN_MS = 3_600_000;

export function beginRun(): void {
  startMs += RUN_MS;
}

export function inRealm<T>(realm: Realm, task: () => T): T {
  return realms.run(realm, task);
}

function current(): Realm {
  const realm = realms.getStore();
  if (realm === undefined) throw new Error('This code runs in no simulated page.');
  return realm;
}

/** Gives the lab's code the globals of a visible page, in virtual time. Other code keeps the real time. */
export async function installGlobals(): Promise<void> {
  await installTestWorker();
  installTime();
  const addEventListener = (type: string, listener: () => void): void =>
    current().events.addEventListener(type, listener);
  vi.stubGlobal('addEventListener', addEventListener);
  vi.stubGlobal('document', { visibilityState: 'visible', addEventListener });
  vi.stubGlobal('navigator', { userAgent: '', maxTouchPoints: 0 });
  vi.stubGlobal('history', { replaceState: () => undefined });
  Object.defineProperty(globalThis, 'location', { get: () => realms.getStore()?.location });
}

function installTime(): void {
  const real = {
    setTimeout,
    clearTimeout,
    setInterval,
    date: Date.now,
    now: performance.now.bind(performance),
  };
  const epochMs = Math.floor(performance.timeOrigin);
  const isSimulated = (): boolean => realms.getStore() !== undefined;
  const after = (task: () => void, delayMs = 0): (() => void) =>
    current().thread.after(Math.max(0, delayMs), task);
  const every = (task: () => void, periodMs: number): (() => void) => {
    const repeat = (): void => {
      cancel = after(repeat, periodMs);
      task();
    };
    let cancel = after(repeat, periodMs);
    return () => cancel();
  };
  const clear = (timer?: NodeJS.Timeout | (() => void)): void =>
    typeof timer === 'function' ? timer() : real.clearTimeout(timer);
  vi.stubGlobal('setTimeout', (task: () => void, ms: number) =>
    isSimulated() ? after(task, ms) : real.setTimeout(task, ms),
  );
  vi.stubGlobal('setInterval', (task: () => void, ms: number) =>
    isSimulated() ? every(task, ms) : real.setInterval(task, ms),
  );
  vi.stubGlobal('requestAnimationFrame', (task: () => void) => after(task, 16));
  for (const name of ['clearTimeout', 'clearInterval', 'cancelAnimationFrame']) vi.stubGlobal(name, clear);
  performance.now = () => (isSimulated() ? startMs + current().thread.time.now : real.now());
  Date.now = () => (isSimulated() ? epochMs + Math.floor(performance.now()) : real.date());
}

/** The worker of the consistency tests runs on the thread of its page. */
async function installTestWorker(): Promise<void> {
  let serve: MessagePort['onmessage'] = null;
  vi.stubGlobal(
    'addEventListener',
    (_type: string, listener: MessagePort['onmessage']) => (serve = listener),
  );
  await import('../../../src/lab/consistency/test-worker.ts');
  function channel(): MessageChannel {
    const { thread } = current();
    const created = createChannel(thread, thread, () => 0);
    for (const port of [created.port1, created.port2]) {
      port.start = () => undefined;
      port.removeEventListener = () => undefined;
    }
    return created;
  }
  function worker(): object {
    const { port1, port2 } = channel();
    port2.onmessage = serve;
    current().testPort = port2;
    return {
      postMessage: (message: unknown) => port1.postMessage(message),
      addEventListener(type: string, listener: MessagePort['onmessage']) {
        if (type === 'message') port1.onmessage = listener;
      },
      terminate: () => port2.close(),
    };
  }
  vi.stubGlobal('MessageChannel', channel);
  vi.stubGlobal('Worker', worker);
  vi.stubGlobal('postMessage', (message: unknown) => current().testPort?.postMessage(message));
}

import { work, type Assignment, type News } from '../../sim/module/service.ts';

// Runs seeds of a user's module, which may never return.

/** A task costs as much as a simulated event. The browser also runs all microtasks between the listeners of one task. */
const LISTENERS = 64;

let onUncaught: (error: unknown) => void = () => undefined;
self.addEventListener('error', (event) => {
  event.preventDefault();
  onUncaught(event.error);
});

let onRejection: (reason: unknown) => void = () => undefined;
self.addEventListener('unhandledrejection', (event) => {
  event.preventDefault();
  onRejection(event.reason);
});

self.addEventListener('message', ({ data }: MessageEvent<Assignment>) => {
  let { first } = data;
  const stop = start(data, false, (news) => {
    if (news.kind === 'passed') first += data.stride;
  });
  // A rejection is reported only after its task, which is too late for an exact run. So start that seed again.
  onRejection = () => {
    stop();
    onRejection = () => undefined;
    setTimeout(() => {
      onRejection = (reason) => onUncaught(reason);
      start({ ...data, first }, true, () => undefined);
    });
  };
});

/** Returns a function that abandons the work. */
function start(assignment: Assignment, isExact: boolean, onNews: (news: News) => void): () => void {
  const listeners = isExact ? 1 : LISTENERS;
  const { port1, port2 } = new MessageChannel();
  const waiting: (() => void)[] = [];
  let scheduled = 0;
  for (let count = 0; count < listeners; count += 1)
    port1.addEventListener('message', () => {
      scheduled -= 1;
      waiting.shift()?.();
    });
  port1.start();
  const schedule = (callback: () => void): void => {
    if (waiting.push(callback) <= scheduled) return;
    scheduled += listeners;
    port2.postMessage(null);
  };
  const platform = {
    // The report of a rejection is queued after the first task, and so before the second.
    nextTask: isExact ? (callback: () => void) => schedule(() => schedule(callback)) : schedule,
    flush: () => new Promise<void>((resolve) => setTimeout(() => schedule(resolve))),
    onUncaught: (next: typeof onUncaught) => void (onUncaught = next),
  };
  void work(assignment, platform, (news) => {
    onNews(news);
    self.postMessage(news);
  });
  return () => {
    waiting.length = 0;
    port1.close();
  };
}

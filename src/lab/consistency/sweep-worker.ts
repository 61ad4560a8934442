import { work, type Assignment } from '../../sim/module/service.ts';

// Runs seeds of a user's module, which may never return.

let listener: (error: unknown) => void = () => undefined;
function catchError(event: Event, error: unknown): void {
  event.preventDefault();
  listener(error);
}
self.addEventListener('error', (event) => catchError(event, event.error));
self.addEventListener('unhandledrejection', (event) => catchError(event, event.reason));

// A timer would wait for at least a millisecond.
const { port1, port2 } = new MessageChannel();
const waiting: (() => void)[] = [];
port1.onmessage = () => waiting.shift()?.();

self.addEventListener('message', ({ data }: MessageEvent<Assignment>) => {
  const platform = {
    nextTask(callback: () => void): void {
      waiting.push(callback);
      port2.postMessage(null);
    },
    onUncaught: (next: typeof listener) => void (listener = next),
  };
  void work(data, platform, (news) => self.postMessage(news));
});

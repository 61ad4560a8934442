import type { Clock } from './clock.ts';

const waiting = new Set<() => void>();
let channel: MessageChannel | undefined;

/** Calls back once, after the tasks that are queued now. */
export function inNextTask(callback: () => void): void {
  if (waiting.size === 0) {
    const { port1, port2 } = (channel ??= new MessageChannel());
    port1.onmessage = () => {
      port1.onmessage = null;
      const due = [...waiting];
      waiting.clear();
      for (const each of due) each();
    };
    port2.postMessage(null);
  }
  waiting.add(callback);
}

/** The same on a clock that may be simulated. */
export function inNextTaskOf(clock: Pick<Clock, 'after' | 'inNextTask'>, callback: () => void): void {
  if (clock.inNextTask === undefined) clock.after(0, callback);
  else clock.inNextTask(callback);
}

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

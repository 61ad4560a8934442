import type { Page } from 'playwright';

type Command = 'collectGarbage' | 'startSampling' | 'stopSampling';

/** Sends a command to a thread's `HeapProfiler`, and resolves with its result. Await it before sending another. */
export type Heap = (command: Command, params?: object) => Promise<unknown>;

interface Heaps {
  readonly page: Heap;
  readonly worker: Heap;
  close(): Promise<void>;
}

/** Connects to the JavaScript heaps of a page and of its worker. */
export async function openHeaps(page: Page): Promise<Heaps> {
  const session = await page.context().newCDPSession(page);
  // Playwright has no session for a worker, so the page's session passes the commands on.
  const attached = new Promise<string>((resolve) => {
    session.on('Target.attachedToTarget', ({ sessionId, targetInfo }) => {
      if (targetInfo.type === 'worker') resolve(sessionId);
    });
  });
  await session.send('Target.setAutoAttach', {
    autoAttach: true,
    waitForDebuggerOnStart: false,
    flatten: false,
  });
  const sessionId = await attached;
  return {
    page: (command, params) => session.send(`HeapProfiler.${command}`, params),
    async worker(command, params) {
      const answered = new Promise<{ message: string }>((resolve) => {
        session.once('Target.receivedMessageFromTarget', resolve);
      });
      const message = JSON.stringify({ id: 1, method: `HeapProfiler.${command}`, params });
      await session.send('Target.sendMessageToTarget', { sessionId, message });
      return (JSON.parse((await answered).message) as { result: unknown }).result;
    },
    close: () => session.detach(),
  };
}

import type { Page } from 'playwright';

const COLLECT = 'HeapProfiler.collectGarbage';

/** Collects the garbage of a page and of its worker. A browser with memory to spare may keep it for minutes. */
export async function collectGarbage(page: Page): Promise<void> {
  const session = await page.context().newCDPSession(page);
  await session.send(COLLECT);
  // Playwright has no session for a worker, so the page's session passes the command on.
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
  const answered = new Promise((resolve) => session.once('Target.receivedMessageFromTarget', resolve));
  const message = JSON.stringify({ id: 1, method: COLLECT });
  await session.send('Target.sendMessageToTarget', { sessionId: await attached, message });
  await answered;
  await session.detach();
}

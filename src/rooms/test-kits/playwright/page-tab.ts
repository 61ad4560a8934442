import type { Frame, Page } from '@playwright/test';
import type { AgentCalls, Uplink } from '../contract/contract.ts';
import type { TestSession, SessionTab } from '../conductor/session.ts';
import { AGENT, type Bridge, type PageMessage } from './bridge.ts';

/**
 * Matches Playwright's errors for a call to an unloaded document. They are harmless, because the next document
 * registers itself.
 */
const GONE =
  /context was destroyed|has been closed|Target crashed|Page crashed|was detached|Cannot find context/i;

/** A real tab in the session of a test. */
export class PageTab implements SessionTab {
  readonly browser: object;
  readonly actions: SessionTab['actions'] = {
    reload: async () => {
      await this.page.reload();
    },
  };
  /** The uplink of each document, by document id. */
  readonly #uplinks = new Map<string, Uplink>();
  /** The frames that have started a node. */
  readonly #frames = new Set<Frame>();
  #hasCrashed = false;

  constructor(
    /** The tab's name, which can change until the page has loaded the app. */
    public name: string,
    private readonly page: Page,
    private readonly session: TestSession,
  ) {
    this.browser = page.context();
    page.on('crash', () => (this.#hasCrashed = true));
  }

  isOpen(): boolean {
    return !this.page.isClosed() && !this.#hasCrashed;
  }

  agents(): AgentCalls[] {
    const frames = this.isOpen() ? [...this.#frames].filter((frame) => !frame.isDetached()) : [];
    return frames.map((frame) => ({
      setView: (view) => ask(frame, 'setView', [view]),
      act: (action) => ask(frame, 'act', [action]),
      statuses: async () => (await ask(frame, 'statuses', [])) ?? [],
      readBack: (...given) => ask(frame, 'readBack', given),
      reportHeldLocks: () => ask(frame, 'reportHeldLocks', []),
      startApart: () => ask(frame, 'startApart', []),
      flush: () => ask(frame, 'flush', []),
    }));
  }

  onMessage(frame: Frame, message: PageMessage): Promise<unknown> | undefined {
    const uplink = this.#uplinks.get(message.document) ?? this.session.connect(this.name);
    this.#uplinks.set(message.document, uplink);
    this.#frames.add(frame);
    if ('member' in message) return uplink.register(message.member);
    if ('page' in message) return uplink.introduce(message.page);
    for (const report of message.reports) uplink.report(report);
    return undefined;
  }
}

/** Calls the frame's agent. Resolves with undefined if the document has been unloaded. */
async function ask<N extends keyof AgentCalls>(
  frame: Frame,
  name: N,
  given: Parameters<AgentCalls[N]>,
): Promise<Awaited<ReturnType<AgentCalls[N]>> | undefined> {
  const inPage = ([agent, method, values]: [typeof AGENT, keyof AgentCalls, unknown[]]): unknown => {
    const calls = (globalThis as unknown as Bridge)[agent] as
      | Record<string, (...all: unknown[]) => unknown>
      | undefined;
    return calls?.[method]?.(...values);
  };
  try {
    return (await frame.evaluate(inPage, [AGENT, name, given] as Parameters<typeof inPage>[0])) as never;
  } catch (error) {
    if (error instanceof Error && GONE.test(error.message)) return undefined;
    throw error;
  }
}

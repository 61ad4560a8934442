import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Message } from '../../../../src/core/message.ts';
import type { LinkCommand, LinkEvent } from '../../../../src/node/contract/contract.ts';
import { LinkTable } from '../../../../src/node/network/links.ts';
import { WITHOUT_STAMPS } from '../../../../src/node/transport/stamps.ts';
import { id, nameOf } from '../../../support/core-cluster.ts';
import { GuardedNode } from '../../../support/marked-log.ts';
import { BROWSER_WORKER } from '../../../../src/node/platform/browser-platform.ts';

interface Worker {
  readonly table: LinkTable;
  readonly heard: string[];
  /** What the worker has reported to its page. */
  readonly reports: LinkEvent['type'][];
  tell(command: LinkCommand): void;
}

/** The links of one member, as its worker has them, and its page's end of their port. */
function createWorker(name: string): Worker {
  const { port1: page, port2: port } = new MessageChannel();
  const heard: string[] = [];
  const reports: LinkEvent['type'][] = [];
  page.onmessage = ({ data }: MessageEvent<LinkEvent>) => reports.push(data.type);
  const table = new LinkTable(BROWSER_WORKER, 'cluster-of-tests', id(name), port, () => WITHOUT_STAMPS, {
    onMessage: ({ from, type }) => heard.push(`${type} of ${nameOf(from)}`),
    onLinks: (linked) => heard.push(`linked to ${linked.map(nameOf).join(' ') || 'nobody'}`),
    onCapabilities: (member, { level }) => heard.push(`${nameOf(member)} reads level ${level}`),
    onProbe: (member) => heard.push(`to ask ${nameOf(member)}`),
    onRejected: (reason) => heard.push(reason),
  });
  onTestFinished(() => {
    table.close();
    page.close();
    port.close();
  });
  return { table, heard, reports, tell: (command) => page.postMessage(command) };
}

/** Two workers of one browser, and a link between them that only B's page lets be used. */
function createPair(): readonly [Worker, Worker] {
  const a = createWorker('A');
  const b = createWorker('B');
  a.tell({ type: 'add-local', link: 'ab', self: 'page-a', page: 'page-b' });
  b.tell({ type: 'add-local', link: 'ab', self: 'page-b', page: 'page-a' });
  b.tell({ type: 'use', link: 'ab' });
  return [a, b];
}

const ping = (nonce: number): Message => ({ type: 'ping', from: id('B'), to: id('A'), nonce });
const pong: Message = { type: 'pong', from: id('A'), to: id('B'), nonce: 1 };

/** By no timer: those of the test may be its own. */
async function until(holds: () => boolean): Promise<void> {
  while (!holds()) await new Promise<void>((resolve) => setImmediate(resolve));
}

const PATIENCE = { timeout: 20_000 };

describe('a link between two workers', () => {
  it('becomes active on the page’s command, and then delivers its buffered messages', async () => {
    const [a, b] = createPair();
    await vi.waitFor(() => expect(b.heard).toEqual(['linked to A']), PATIENCE);
    expect(b.table.send(ping(1), null)).toBe(true);
    expect(b.table.send(ping(2), null)).toBe(true);
    expect(a.table.send(pong, null)).toBe(false);
    expect(a.table.views(() => 1)).toMatchObject([{ link: 'ab', memberId: null }]);
    expect(a.heard).toEqual([]);
    a.tell({ type: 'use', link: 'ab' });
    await vi.waitFor(() => expect(a.heard).toEqual(['linked to B', 'ping of B', 'ping of B']), PATIENCE);
    expect(a.table.send(pong, null)).toBe(true);
    expect(a.table.views(() => 1)).toMatchObject([{ link: 'ab', memberId: id('B') }]);
  });

  it('reports the peer’s supported version whenever the page provides it', async () => {
    const a = createWorker('A');
    const b = createWorker('B');
    const reads = (clusterVersion: number): LinkCommand => ({
      type: 'reads',
      link: 'ab',
      reads: { level: clusterVersion },
    });
    a.tell({ type: 'add-local', link: 'ab', self: 'page-a', page: 'page-b' });
    a.tell({ type: 'use', link: 'ab' });
    a.tell(reads(7));
    b.tell({ type: 'add-local', link: 'ab', self: 'page-b', page: 'page-a' });
    await vi.waitFor(() => expect(a.heard).toEqual(['B reads level 7', 'linked to B']), PATIENCE);
    a.tell(reads(8));
    await vi.waitFor(() => expect(a.heard.at(-1)).toBe('B reads level 8'), PATIENCE);
  });

  it('reports the peer’s supported version even if the page provided it before the link existed', async () => {
    const a = createWorker('A');
    const b = createWorker('B');
    a.tell({ type: 'reads', link: 'ab', reads: { level: 7 } });
    for (const [worker, self, page] of [
      [a, 'page-a', 'page-b'],
      [b, 'page-b', 'page-a'],
    ] as const) {
      worker.tell({ type: 'add-local', link: 'ab', self, page });
      worker.tell({ type: 'use', link: 'ab' });
    }
    await vi.waitFor(() => expect(a.heard).toEqual(['B reads level 7', 'linked to B']), PATIENCE);
  });

  it.each([
    ['joins a task’s messages if both pages greet with `joins`', true, 2],
    ['sends single messages to a tab of 2.0.0', false, 50],
  ])('%s', async (_, joins, frames) => {
    const [a, b] = createPair();
    a.tell({ type: 'use', link: 'ab' });
    for (const worker of [a, b]) worker.tell({ type: 'reads', link: 'ab', reads: { level: 7, joins } });
    await until(() => a.heard.length === 2 && b.heard.length === 2);
    // The pong follows A's invitation.
    a.table.send(pong, null);
    await until(() => b.heard.includes('pong of A'));
    const posted = vi.spyOn(BroadcastChannel.prototype, 'postMessage');
    onTestFinished(() => posted.mockRestore());
    for (let nonce = 0; nonce < 50; nonce += 1) b.table.send(ping(nonce), null);
    await until(() => a.heard.length === 52);
    expect(a.heard.slice(2)).toEqual(Array(50).fill('ping of B'));
    const isHello = (message: unknown): boolean => (message as { frame: Uint8Array }).frame[1] === 0;
    expect(posted.mock.calls.filter(([message]) => !isHello(message))).toHaveLength(frames);
  });

  it('delivers a guarded link’s messages only after the sender’s greeting', async () => {
    const [a, b] = createPair();
    a.table.guard = new GuardedNode('A', []).guard;
    b.table.guard = new GuardedNode('B', []).guard;
    const reads: LinkCommand = { type: 'reads', link: 'ab', reads: { level: 7 } };
    const join: Message = {
      type: 'joinRequest',
      from: id('B'),
      to: id('A'),
      term: 0,
      joiner: id('B'),
      memberAt: 0,
    };
    const expectHeard = async (...texts: string[]): Promise<void> => {
      await until(() => a.heard.length >= texts.length);
      expect(a.heard.splice(0)).toEqual(texts);
    };
    a.tell({ type: 'use', link: 'ab' });
    b.tell(reads);
    await until(() => b.heard.length === 2);
    b.table.send(join, null);
    b.table.send(ping(1), null);
    await expectHeard('linked to B');
    a.tell(reads);
    await expectHeard('B reads level 7', 'joinRequest of B', 'ping of B');
  });

  it('does not wait indefinitely for an unresponsive page', async () => {
    const [a, b] = createPair();
    await vi.waitFor(() => expect(b.heard).toEqual(['linked to A']), PATIENCE);
    b.table.send(ping(1), null);
    await vi.waitFor(() => expect(a.heard).toEqual(['linked to B', 'ping of B']), PATIENCE);
  });

  it('starts its timeout for the page’s command only once it is open', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => {
      vi.useRealTimers();
    });
    const a = createWorker('A');
    const b = createWorker('B');
    a.tell({ type: 'add-local', link: 'ab', self: 'page-a', page: 'page-b' });
    await until(() => a.table.views(() => 1).length === 1);
    vi.advanceTimersByTime(5000);
    b.tell({ type: 'add-local', link: 'ab', self: 'page-b', page: 'page-a' });
    b.tell({ type: 'use', link: 'ab' });
    await until(() => a.table.views(() => 1).some(({ roundTripMs }) => roundTripMs === 1));
    vi.advanceTimersByTime(2999);
    expect(a.heard).toEqual([]);
    vi.advanceTimersByTime(1);
    expect(a.heard).toEqual(['linked to B']);
  });

  it('buffers up to 1,000 messages until it is active, and drops the rest', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    const [a, b] = createPair();
    await until(() => b.heard.length === 1);
    for (let nonce = 0; nonce <= 1000; nonce += 1) b.table.send(ping(nonce), null);
    // Both links use one channel, so the second one opens after all these messages have arrived.
    a.tell({ type: 'add-local', link: 'next', self: 'page-a', page: 'page-b' });
    b.tell({ type: 'add-local', link: 'next', self: 'page-b', page: 'page-a' });
    await until(() => a.table.views(() => 1).filter(({ roundTripMs }) => roundTripMs === 1).length === 2);
    a.tell({ type: 'use', link: 'ab' });
    await until(() => a.heard.length > 0);
    expect(a.heard.filter((event) => event === 'ping of B')).toHaveLength(1000);
  });

  it('is reported as silent if and only if no message follows a probe', async () => {
    const [a, b] = createPair();
    a.tell({ type: 'use', link: 'ab' });
    await vi.waitFor(
      () => expect([...a.heard, ...b.heard]).toEqual(['linked to B', 'linked to A']),
      PATIENCE,
    );
    a.tell({ type: 'probe', link: 'ab' });
    b.tell({ type: 'probe', link: 'ab' });
    await vi.waitFor(() => expect(a.heard).toContain('to ask B'), PATIENCE);
    await vi.waitFor(() => expect(b.heard).toContain('to ask A'), PATIENCE);
    a.table.send(pong, null);
    await vi.waitFor(() => expect(a.reports).toEqual(['taken', 'silent']), PATIENCE);
    b.tell({ type: 'remove', link: 'ab' });
    await vi.waitFor(() => expect(b.reports).toEqual(['taken', 'closed']), PATIENCE);
  });

  it('that closes before it is active is never reported to the node', async () => {
    const [a, b] = createPair();
    await vi.waitFor(() => expect(b.heard).toEqual(['linked to A']), PATIENCE);
    b.table.send(ping(1), null);
    b.tell({ type: 'remove', link: 'ab' });
    await vi.waitFor(() => expect(b.heard).toEqual(['linked to A', 'linked to nobody']), PATIENCE);
    await vi.waitFor(() => expect(a.table.views(() => 1)).toEqual([]), PATIENCE);
    a.tell({ type: 'use', link: 'ab' });
    a.tell({ type: 'add-local', link: 'next', self: 'page-a', page: 'page-b' });
    await vi.waitFor(() => expect(a.table.views(() => 1)).toHaveLength(1), PATIENCE);
    expect(a.heard).toEqual([]);
  });
});

import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { MessageStream } from '../../../../src/rooms/library/guests/protocol/message-stream.ts';
import { RELEASE } from '../../../../src/shared/base/release.ts';
import { ControlChannel } from '../../../../src/tab/mesh/remote/control-channel.ts';
import { hasReleases } from '../../../support/release-sources.ts';
import { loadRelease, ReleaseTab, type ReleaseCode } from '../../../support/release-tabs.ts';
import { rawGuest, visit } from '../../../support/sim-guests.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

const TOO_OLD = 'Another tab runs a much older version of the app and cannot connect. Reload that tab.';

/** Spies on the greetings of this release's pages. */
function spyOnGreetings() {
  const spy = vi.spyOn(ControlChannel.prototype, 'hello', 'get');
  onTestFinished(() => spy.mockRestore());
  return spy;
}

/** Merges `change` into each message of this type between a guest and a member. Returns the original messages. */
function changeMessages(type: string, change: object): object[] {
  const sent: object[] = [];
  const send: (message: object) => void = Reflect.get(MessageStream.prototype, 'send');
  const spy = vi.spyOn(MessageStream.prototype, 'send').mockImplementation(function (
    this: MessageStream,
    value,
  ) {
    const message = value as object;
    const isChanged = Reflect.get(message, 'type') === type;
    if (isChanged) sent.push(message);
    send.call(this, isChanged ? { ...message, ...change } : message);
  });
  onTestFinished(() => spy.mockRestore());
  return sent;
}

describe.runIf(hasReleases())('a member of 1.0.0', () => {
  let code: ReleaseCode;
  beforeAll(async () => {
    code = await loadRelease('1.0.0');
  }, 60_000);

  it.each(['another browser', 'the same browser', 'a browser behind the relay'])(
    'in %s does not join, is named as the cause, and joins after a reload',
    (place) =>
      inTabs(async (tabs) => {
        const greetings = spyOnGreetings();
        const [{ tab, cluster }] = await tabs.gather('a');
        const old = new ReleaseTab(code, tabs, place === 'the same browser' ? tab.browser : undefined);
        if (place === 'a browser behind the relay') tabs.links.paths.blockDirect(old.browser);
        const refused = await tabs.open(old);
        await tabs.sleep(10_000);
        expect(greetings).toHaveReturnedWith(expect.objectContaining({ release: RELEASE }));
        greetings.mockClear();
        await tabs.sleep(50_000);
        await cluster.put('k', 'v');
        expect(cluster.status).toMatchObject({ phase: 'ready', message: TOO_OLD, failedConnections: 0 });
        expect(cluster.status.members).toHaveLength(1);
        expect(tab.notices).toEqual([expect.stringContaining('before 2.0.0')]);
        expect(refused.cluster.status.phase).toBe('joining');
        // No path to it opens again.
        expect(greetings).not.toHaveBeenCalled();
        expect((await cluster.diagnose()).links).toMatchObject([{ state: 'failed' }]);

        old.closeWithGoodbye();
        const reloaded = await tabs.open(tabs.openTab(old.browser));
        expect(await reloaded.cluster.get('k')).toMatchObject({ value: 'v' });
        expect(cluster.status.message).toBeNull();
      })(),
  );

  it(
    'does not disturb the links between the other members',
    inTabs(async (tabs) => {
      const [a, b] = await tabs.gather('ab');
      await tabs.open(new ReleaseTab(code, tabs));
      await tabs.sleep(10_000);
      await b.cluster.put('k', 'v');
      expect((await a.cluster.diagnose()).links.map(({ state }) => state).sort()).toEqual([
        'connected',
        'failed',
      ]);
    }),
  );

  it(
    'casts no vote, and neither side is advised to start anew',
    inTabs(async (tabs) => {
      const [a, b, c] = await tabs.gather('abc');
      const { term } = a.tab.worker?.replica?.raft ?? expect.unreachable();
      c.tab.crash();
      b.tab.crash();
      const { cluster } = await tabs.open(new ReleaseTab(code, tabs, b.tab.browser));
      await tabs.sleep(120_000);
      expect(a.tab.worker?.replica?.raft.term).toBe(term);
      for (const { status } of [a.cluster, cluster])
        expect(status).toMatchObject({ phase: 'no-quorum', advice: 'follow-message' });
      expect(a.cluster.status.message).toContain(TOO_OLD);
    }),
  );

  it(
    'that leads keeps its room, and a new tab that cannot join it says why',
    inTabs(async (tabs) => {
      const old = await tabs.open(new ReleaseTab(code, tabs));
      await old.cluster.put('k', 'before');
      const { cluster } = await tabs.open();
      await tabs.sleep(60_000);
      expect(cluster.status.phase).toBe('joining');
      expect(cluster.status.message).toContain(TOO_OLD);
      await old.cluster.put('k', 'after');
      expect(old.cluster.status.members).toHaveLength(1);
    }),
  );
});

it.each([
  ['states a release that is too old', { release: RELEASE - 2 }],
  ['does not number its connections', { connection: undefined }],
])('a guest that %s is refused for its version', (_, change) =>
  inTabs(async (tabs) => {
    const [{ cluster }] = await tabs.gather('a');
    const guest = await rawGuest(tabs, await cluster.invite({ read: [] }), change);
    await tabs.sleep(1000);
    expect(guest.received).toEqual([{ type: 'refused', reason: 'version' }]);
  })(),
);

it.each([
  ['welcome', { release: RELEASE - 2 }, 'version'],
  ['welcome', { sighting: undefined }, 'version'],
  ['welcome', { release: RELEASE + 1 }, null],
  ['hello', { release: RELEASE + 1 }, null],
])('if the %s has %o, the guest has the status code %s', (type, change, code) =>
  inTabs(async (tabs) => {
    const [{ cluster }] = await tabs.gather('a');
    const sent = changeMessages(type, change);
    const { guest } = await visit(tabs, await cluster.invite({ read: [] }));
    await tabs.sleep(10_000);
    expect(sent[0]).toMatchObject({ release: RELEASE });
    expect([guest.status.code, guest.status.hasQuorum]).toEqual([code, code === null]);
  })(),
);

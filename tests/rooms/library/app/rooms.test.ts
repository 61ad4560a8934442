import { describe, expect, it } from 'vitest';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

const APP = { app: 'test', signaling: '/signaling' };
const storedIn = async (tab: SimTab) => [
  await tab.listClusters(APP),
  tab.browser.storage.members,
  [...tab.browser.localStorage],
];
const NOTHING = [[], [], []];

describe('rooms', () => {
  it(
    'are separate, and listed with the most recent one first',
    inTabs(async (tabs) => {
      const tab = tabs.openTab();
      const first = await tab.createCluster(APP);
      const second = await tab.createCluster(APP);
      await first.put('k', 'v');
      expect(await second.get('k')).toBeNull();
      expect((await tab.listClusters(APP)).map(({ invitation }) => invitation)).toEqual([
        second.invitation,
        first.invitation,
      ]);
      await tab.deleteCluster({ ...APP, invitation: second.invitation });
      expect([await tab.listClusters(APP), first.status.phase]).toMatchObject([
        [{ invitation: first.invitation }],
        'ready',
      ]);
    }),
  );

  it(
    'that are deleted are closed and erased in this browser, but continue in other browsers',
    inTabs(async (tabs) => {
      const [first, second, guest] = await tabs.gather('aab');
      await second.cluster.put('here', 'v', { ephemeral: true });
      await first.tab.deleteCluster({ ...APP, invitation: tabs.invitation });
      expect(await storedIn(first.tab)).toEqual(NOTHING);
      await tabs.sleep(500);
      for (const { cluster } of [first, second])
        expect(cluster.status).toMatchObject({
          phase: 'closed',
          message: 'This cluster was deleted from this browser.',
        });
      await guest.cluster.put('k', 'v');
    }),
  );

  it(
    'that are deleted are not revived by a frozen tab or by their startAnew() predecessor',
    inTabs(async (tabs) => {
      const [host, guest, frozen] = await tabs.gather('abb');
      const resume = frozen.tab.freeze();
      host.tab.closeWithGoodbye();
      await tabs.sleep(3000);
      await guest.cluster.startAnew();
      await guest.tab.deleteCluster({ ...APP, invitation: guest.cluster.invitation });
      resume();
      await tabs.sleep(10_000);
      expect([frozen.cluster.status.phase, await storedIn(guest.tab)]).toEqual(['closed', NOTHING]);
    }),
  );

  it(
    'are ready once they accept writes, and the wait can be aborted',
    inTabs(async (tabs) => {
      const [host] = await tabs.gather('a');
      host.tab.browser.isOffline = true;
      const guest = await tabs.open();
      const other = await tabs.open();
      const controller = new AbortController();
      const waits = [guest.cluster.ready(), guest.cluster.ready(controller), other.cluster.ready()];
      const ended = Promise.allSettled(waits);
      await tabs.sleep(5000);
      controller.abort('enough');
      await other.cluster.close();
      host.tab.browser.isOffline = false;
      expect(await ended).toMatchObject([
        { status: 'fulfilled' },
        { reason: 'enough' },
        { reason: { code: 'closed' } },
      ]);
      expect(guest.cluster.status.hasQuorum).toBe(true);
    }),
  );
});

describe('a backup', () => {
  const VALUES = { 'line\nbreak': 'a\r\nb\u2028', plain: '', '😀': '"\uFEFF\uFFFD' };
  const HEADER = '{"format":"tabraft-backup","version":1,"app":"test","revision":7}';
  const LINES = [
    HEADER,
    ...Object.entries(VALUES).map(([key, value]) => JSON.stringify({ key, value })),
    '{"end":true,"keys":3}',
  ];
  const TEXT = `${LINES.join('\n')}\n`;
  const utf16 = (text: string) => Buffer.from(text, 'utf16le');

  it(
    'has the documented format, with earlier writes and without ephemeral keys',
    inTabs(async (tabs) => {
      const [, { cluster }] = await tabs.openThree();
      await cluster.put('here', 'v', { ephemeral: true });
      const writes = Object.entries(VALUES).map(([key, value]) => cluster.put(key, value));
      const text = await (await cluster.export()).text();
      expect(text).toBe(
        TEXT.replace(
          '"revision":7',
          `"roomId":"${cluster.roomId}","revision":${(await writes[2])?.revision}`,
        ),
      );
    }),
  );

  it.each([
    ['in its original format', TEXT],
    ['with a byte-order mark and CRLF', `\uFEFF${TEXT.replaceAll('\n', '\r\n')}`],
    ['with blank lines and no trailing newline', LINES.join('\n\n')],
    ['as an indented array', JSON.stringify(JSON.parse(`[${LINES.join()}]`), null, 2)],
  ])('is restored %s', (_, content) =>
    inTabs(async (tabs) => {
      const founder = await tabs
        .openTab()
        .createCluster({ ...APP, quorum: 'dynamic', from: new Blob([content]) });
      tabs.invitation = founder.invitation;
      const { cluster } = await tabs.open();
      await cluster.update('plain', (value) => value ?? 'absent');
      expect(Object.fromEntries((await cluster.entries()).map(({ key, value }) => [key, value]))).toEqual(
        VALUES,
      );
      expect(cluster.status.quorum).toBe('dynamic');
    })(),
  );

  it.each([
    ['it is empty', ''],
    ['it is truncated', TEXT.slice(0, -30)],
    ['it is truncated', LINES.slice(0, -1).join('\n')],
    ['it is truncated or not JSON', `[${LINES.join()}`],
    ['it is not a tabraft backup', 'name,seat\nAda,1\n'],
    ['its encoding is not supported', new Uint8Array([0x89, 0x50, 0x4e, 0x47, 0xff, 0])],
    ['its encoding is not supported', utf16(`\uFEFF${TEXT}`)],
    ['its encoding is not supported', utf16(LINES[0] ?? '')],
    ['its encoding is not supported', utf16(LINES[0] ?? '').swap16()],
    ['it has version 3, and this release reads versions 1 and 2', TEXT.replace('"version":1', '"version":3')],
    ['it is a backup of the app "other"', TEXT.replace('"test"', '"other"')],
    ['line 4: it should have 3 keys, and has 2', LINES.toSpliced(1, 1).join('\n')],
    ['line 3: it is not JSON', LINES.with(2, '{"key"').join('\n')],
    ['line 3: the key "plain" comes twice', LINES.with(1, LINES[2] ?? '').join('\n')],
    ['line 2: value: expected a string', LINES.with(1, '{"key":"k","value":null}').join('\n')],
    ['line 6: there is more after the last line', TEXT + TEXT],
  ])('is rejected without storing anything: %s', (cause, content) =>
    inTabs(async (tabs) => {
      const tab = tabs.openTab();
      await expect(tab.createCluster({ ...APP, from: new Blob([content]) })).rejects.toMatchObject({
        code: 'bad-backup',
        outcome: 'failed',
        message: expect.stringContaining(`The backup cannot be restored: ${cause}`) as string,
      });
      expect(await storedIn(tab)).toEqual(NOTHING);
    })(),
  );
});

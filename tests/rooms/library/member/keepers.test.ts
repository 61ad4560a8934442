import { describe, expect, it } from 'vitest';
import { APP_DEFAULTS } from '../../../../src/shared/config/node-config.ts';
import { KEEPERS_KEY } from '../../../../src/rooms/library/contract/room-keys.ts';
import { visit } from '../../../support/sim-guests.ts';
import { inTabs, keepersIn, votersIn, type OpenTab } from '../../../support/sim-tabs.ts';

const awayMessage = (name: string): string =>
  `This tab cannot reach the room’s keeper ${name}. Nothing can be changed until it is back.`;
const storedIn = ({ tab }: OpenTab) => tab.worker?.replica?.values.get(KEEPERS_KEY);

describe.each(['fixed', 'dynamic'] as const)('in a %s room', (quorum) => {
  it(
    'a keeper becomes the sole voter and writes alone, and a returning user can write too',
    inTabs(async (tabs) => {
      tabs.policy = { quorum };
      const [a, b, c, keeper] = await tabs.gather('abcK');
      expect([votersIn(a), keepersIn(a)]).toEqual(['D', 'D']);
      for (const { tab } of [a, b, c]) tab.crash();
      await keeper.cluster.put('dish', 'soup');
      const { cluster } = await tabs.open(b.tab);
      await cluster.put('drink', 'tea');
      expect((await cluster.entries()).map(({ key }) => key)).toEqual(['dish', 'drink']);
    }),
  );

  it(
    'the first of two keepers remains a voter when it closes, and leave() hands over its vote',
    inTabs(async (tabs) => {
      tabs.policy = { quorum };
      const [first, second, person] = await tabs.gather('KLabc');
      await first.cluster.close();
      await tabs.sleep(4000);
      expect(person.cluster.status.outage).toEqual({ cause: 'keeper-away', missing: ['A'], needed: 1 });
      // It stays a keeper without the option.
      const again = await tabs.open(first.tab);
      await tabs.sleep(4000);
      expect([votersIn(person), keepersIn(person)]).toEqual(['A', 'AB']);
      await again.cluster.leave();
      await tabs.sleep(1000);
      expect([votersIn(person), keepersIn(person)]).toEqual(['B', 'B']);
      await second.cluster.leave();
      await tabs.sleep(2000);
      expect([votersIn(person), keepersIn(person), storedIn(person)]).toEqual(['CDE', '', null]);
    }),
  );

  it(
    'three keepers survive the loss of one, and only a new keeper replaces it',
    inTabs(async (tabs) => {
      tabs.policy = { quorum };
      const [first, second, third, person] = await tabs.gather('KLMa');
      first.tab.close();
      await tabs.sleep(15_000);
      await person.cluster.put('dish', 'soup');
      expect(votersIn(person)).toBe('ABC');
      await tabs.gather('N');
      expect(votersIn(person)).toBe('BCE');
      for (const { tab } of [second, third]) tab.close();
      await tabs.sleep(6000);
      expect(person.cluster.status.message).toBe(
        'This tab cannot reach the room’s keepers B and C. Nothing can be changed until 1 of them is back.',
      );
    }),
  );
});

describe('a keeper’s browser', () => {
  it.each(['closes', 'leaves'])(
    'keeps the room available through any other tab when the first tab %s',
    (way) =>
      inTabs(async (tabs) => {
        const [keeper, person] = await tabs.gather('Kab');
        await tabs.open(tabs.openTab(keeper.tab.browser));
        await tabs.sleep(1000);
        if (way === 'closes') keeper.tab.close();
        else await keeper.cluster.leave();
        await tabs.sleep(25_000);
        await person.cluster.put('dish', 'soup');
        expect([votersIn(person), keepersIn(person)]).toEqual(['D', 'D']);
      })(),
  );

  it(
    'stops being a keeper after its last open tab leaves, even if it still has a closed replica',
    inTabs(async (tabs) => {
      const [keeper, sibling, person] = await tabs.gather('KKa');
      sibling.tab.crash();
      await tabs.sleep(1000);
      await keeper.cluster.leave();
      await tabs.open(sibling.tab);
      await tabs.sleep(3000);
      expect([votersIn(person), keepersIn(person)]).toEqual(['C', '']);
    }),
  );

  it(
    'stays a keeper if leave() finds no tab that can take over',
    inTabs(async (tabs) => {
      const [keeper, person] = await tabs.gather('Ka');
      await person.cluster.close();
      await expect(keeper.cluster.leave()).rejects.toMatchObject({ code: 'not-handed-over' });
      const again = await tabs.open(keeper.tab);
      await again.cluster.put('dish', 'soup');
      expect(keepersIn(again)).toBe('A');
    }),
  );
});

describe('while the keeper is down', () => {
  it(
    'a reloaded tab reports the missing keeper, and informs tabs that never connected to it',
    inTabs(async (tabs) => {
      const [person, early] = await tabs.gather('ab');
      early.tab.closeWithGoodbye();
      const [keeper] = await tabs.gather('K');
      await tabs.sleep(1000);
      keeper.tab.browser.sleep();
      person.tab.crash();
      const reloaded = await tabs.open(person.tab);
      expect(keepersIn(reloaded)).toBe('C');
      expect(reloaded.cluster.status.outage).toEqual({ cause: 'keeper-away', missing: ['C'], needed: 1 });
      const all = [reloaded, await tabs.open(early.tab), await tabs.open()];
      await tabs.sleep(4000);
      for (const { cluster } of all) expect(cluster.status.message).toBe(awayMessage('C'));
    }),
  );

  it.each(['person', 'new keeper'])('startAnew() by a %s recovers the room and its guest links', (who) =>
    inTabs(async (tabs) => {
      const [keeper, person] = await tabs.gather('Ka');
      await person.cluster.put('dish', '"soup"');
      const link = await person.cluster.invite({ read: [''] });
      keeper.tab.close();
      const wiped = await tabs.open(tabs.openTab(), true);
      await tabs.sleep(5000);
      const { guest } = await visit(tabs, link);
      // After ten seconds, the tab first confirms the server's list with a ping.
      await tabs.sleep(5100);
      expect(wiped.cluster.status).toMatchObject({
        phase: 'joining',
        advice: 'start-anew',
        message: `${awayMessage('A')} If that storage is lost for good, this tab can start anew, but the latest changes may be lost.`,
      });
      expect(guest.status.code).toBe('no-quorum');

      const [founder, joiner] = who === 'person' ? [person, wiped] : [wiped, person];
      await founder.cluster.startAnew();
      await guest.ready();
      expect(await guest.get('dish')).toMatchObject({ value: 'soup' });
      await tabs.until(() => joiner.cluster.status.hasSuccessor);
      expect(storedIn(founder)).toBe(who === 'person' ? null : wiped.cluster.status.members[0]?.id);
      await joiner.cluster.startAnew();
      await tabs.sleep(3000);
      const { name } = wiped.cluster.status;
      expect([votersIn(person), keepersIn(person)]).toEqual([name, name]);
    })(),
  );
});

it(
  'self.isKeeper is true from the start, and only in a tab with the option',
  inTabs(async (tabs) => {
    const [person] = await tabs.gather('a');
    const keeper = await tabs.open(tabs.openTab(), true);
    expect([keeper.cluster.status.phase, keeper.cluster.self.isKeeper]).toEqual(['joining', true]);
    await keeper.cluster.ready();
    const second = await tabs.open(tabs.openTab(keeper.tab.browser));
    const { guest } = await visit(tabs, await person.cluster.invite({ read: [''] }));
    expect(second.cluster.self).toEqual({ id: keeper.cluster.self.id, isKeeper: false, isGuest: false });
    expect([person.cluster.self.isKeeper, guest.self.isKeeper]).toEqual([false, false]);
  }),
);

it(
  'an offline user’s status does not report the keeper as down',
  inTabs(async (tabs) => {
    const [, { tab, cluster }] = await tabs.gather('Ka');
    tab.browser.isOffline = true;
    await tabs.until(() => cluster.status.signaling === 'lost' && cluster.status.outage?.needed === 1);
    expect(cluster.status.outage?.cause).toBe('cut-off');
  }),
);

it(
  'an absent learner stays a member for longer in a room with a keeper',
  inTabs(
    async (tabs) => {
      const [, person] = await tabs.gather('Ka');
      await person.cluster.close();
      await tabs.sleep(300_000);
      const { cluster } = await tabs.open(person.tab);
      await cluster.put('dish', 'soup');
      expect(cluster.status.name).toBe('B');
    },
    { config: { ...APP_DEFAULTS, timing: { ...APP_DEFAULTS.timing, removeLearnerMs: 5000 } } },
  ),
);

it(
  'a backup omits the keeper list, and createCluster accepts the keeper option',
  inTabs(async (tabs) => {
    const [keeper] = await tabs.gather('K');
    const backup = await keeper.cluster.export();
    expect(await tabs.time.holdFor(backup.text())).not.toContain('keepers');
    const tab = tabs.openTab();
    const cluster = await tab.createCluster({ app: 'test', keeper: true });
    await tabs.sleep(1000);
    expect(keepersIn({ tab, cluster })).toBe('A');
    await expect(tab.createCluster({ app: 'test', keeper: 'yes' as never })).rejects.toThrow(
      'keeper: expected true or false, received "yes"',
    );
  }),
);

it(
  'new tabs that know of no voter do not report a missing keeper',
  inTabs(async (tabs) => {
    const [founder] = await tabs.gather('a');
    await founder.cluster.close();
    const newcomers = [await tabs.open(), await tabs.open()];
    await tabs.sleep(4000);
    for (const { cluster } of newcomers) expect(cluster.status.message).toContain('for the others to add it');
  }),
);

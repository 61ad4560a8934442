import { expect, it } from 'vitest';
import { openWith, type Tx } from '../../../../support/sim-actions.ts';
import { visitWith } from '../../../../support/sim-guests.ts';
import { inTabs } from '../../../../support/sim-tabs.ts';

const PUPILS = 300;
const ACTION_MS = 30;

it(
  'last-second answers from 300 guests count if they reach a slow executor’s replacement in time',
  inTabs(async (tabs) => {
    /** By the pupil's id: when its answer arrived at each member that has run it. */
    const arrivals = [0, 1, 2].map(() => new Map<string, number>());
    const appOf = (member: number) => {
      const actions = {
        ask(tx: Tx) {
          tx.put('open', true);
          tx.schedule('round', { action: 'close', at: tx.now + 3000 });
          return tx.now + 3000;
        },
        async answer(tx: Tx) {
          if (tx.isPrediction) return null;
          arrivals[member]?.set(tx.caller, tx.arrivedAt);
          await tabs.sleep(ACTION_MS);
          if ((await tx.get('open')) === null) return false;
          tx.put(`answers/${tx.caller}`, tx.arrivedAt);
          return true;
        },
        async close(tx: Tx) {
          tx.delete('open');
          const answers = await tx.entries({ prefix: 'answers/' });
          for (const { key } of answers) tx.put(key.replace('answers', 'scores'), 1);
          tx.put('closedBy', member);
        },
      };
      return { version: 1, actions };
    };
    const members = [
      await openWith(tabs, appOf(0)),
      await openWith(tabs, appOf(1)),
      await openWith(tabs, appOf(2)),
    ];
    const [first, second] = members as [(typeof members)[0], (typeof members)[0]];
    await tabs.until(() => first.cluster.status.members.filter(({ kind }) => kind === 'voter').length === 3);
    const link = await first.cluster.invite({ actions: ['answer'] });
    const pupils = await Promise.all(Array.from({ length: PUPILS }, () => visitWith(tabs, link, appOf(-1))));

    const at = await first.run('ask');
    await tabs.sleep(at - second.cluster.now() - 1000);
    const answers = pupils.map(async ({ run }, position) => {
      await tabs.sleep(3.5 * position);
      return run('answer');
    });
    await tabs.sleep(300);
    await first.cluster.close();
    const counted = await Promise.all(answers);

    const closedBy = (await second.valueOf('closedBy')) as number;
    expect(closedBy).not.toBe(0);
    const ids = pupils.map(({ guest }) => guest.self.id);
    const arrivalOf = (id: string) => arrivals[closedBy]?.get(id) ?? arrivals[0]?.get(id) ?? Infinity;
    expect(counted).toEqual(ids.map((id) => arrivalOf(id) < at));
    // The last answers leave their guests too late.
    expect(counted.filter(Boolean).length).toSatisfy((count: number) => count > 250 && count < PUPILS);
    const scored = (await second.cluster.entries({ prefix: 'scores/' })).map(({ key }) => key);
    expect(scored).toEqual(ids.flatMap((id, position) => (counted[position] ? `scores/${id}` : [])).sort());
  }),
);

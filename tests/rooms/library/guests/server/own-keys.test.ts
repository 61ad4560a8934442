import { expect, it } from 'vitest';
import { openWith, type Tx } from '../../../../support/sim-actions.ts';
import { FORBIDDEN, rawGuest, visitWith } from '../../../../support/sim-guests.ts';
import { inTabs } from '../../../../support/sim-tabs.ts';

const actions = {
  async answer(tx: Tx, choice: string) {
    const earlier = await tx.entries({ prefix: `answers/${tx.caller}/` });
    tx.put(`answers/${tx.caller}/${earlier.length}`, choice);
  },
};
const APP = { version: 1, actions };
const RIGHTS = { readOwn: ['answers/'], actions: ['answer'] };

it(
  'a guest can read, watch and optimistically update its own keys, but not another guest’s',
  inTabs(
    async (tabs) => {
      const { cluster } = await openWith(tabs, APP);
      const link = await cluster.invite(RIGHTS);
      const ann = await visitWith(tabs, link, APP);
      const bob = await visitWith(tabs, link, APP);
      const own = `answers/${ann.guest.self.id}`;
      const other = `answers/${bob.guest.self.id}`;
      const shown: string[] = [];
      ann
        .live({ prefix: own })
        .subscribe(({ entries, pending }) => shown.push(`${entries.length} ${pending}`));
      await tabs.until(() => shown.length === 2);
      await Promise.all([ann.run('answer', 'A'), bob.run('answer', 'B')]);
      expect(shown.slice(1)).toEqual(['0 false', '1 true', '1 false']);
      expect(await ann.guest.entries({ prefix: own })).toMatchObject([{ value: 'A' }]);
      expect((await ann.guest.watch({ key: `${own}/0` }).next()).value).toMatchObject({ value: 'A' });
      expect(ann.guest.status.invitation).toMatchObject({ readOwn: ['answers/'], read: [] });

      await expect(ann.guest.get(`${other}/0`)).rejects.toMatchObject(FORBIDDEN);
      const { stream, received } = await rawGuest(tabs, link);
      const prefixes = ['answers/', 'answers/guest-', other, own];
      for (const [id, prefix] of prefixes.entries()) stream.send({ type: 'watch', id, scope: { prefix } });
      await tabs.sleep(1000);
      const responses = received.slice(1).filter(({ type }) => type !== 'topic');
      expect(responses).toMatchObject(prefixes.map(() => ({ code: 'forbidden' })));
    },
    { networkMs: [20, 20] },
  ),
);

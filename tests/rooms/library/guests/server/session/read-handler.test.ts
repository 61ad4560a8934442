import { expect, test } from 'vitest';
import { RANGE, read, times, withGuest } from '../fake-member.ts';

test.each(['private/a', { ...RANGE, from: '' }])('a read of %j is forbidden', async (of) => {
  const { guest } = await withGuest();
  await guest.say(read(of));
  expect(guest.responses).toMatchObject([{ type: 'failed', id: 1, code: 'forbidden' }]);
});

test('each read in a batch gets only its own key', async () => {
  const { data, guest } = await withGuest();
  await data.set('public/a', '1');
  await data.set('public/b', '2');
  await guest.say(
    ...times(4, () => read(RANGE)),
    read('public/b', 2),
    read('public/c', 3),
    read('public/a', 4),
  );
  expect(guest.responses.slice(4)).toMatchObject([
    { id: 2, items: [{ value: '2' }] },
    { id: 3, items: [] },
    { id: 4, items: [{ value: '1' }] },
  ]);
});

test('a forbidden key that the node returns by mistake is not sent', async () => {
  const { data, guest } = await withGuest();
  await data.set('public/a', '1');
  data.items.mockResolvedValueOnce([...data.stored.values()]);
  await guest.say(read(RANGE));
  expect(guest.responses).toMatchObject([{ items: [{ key: 'public/a' }] }]);
});

test.each(['public/a', RANGE])('a guest that takes no responses causes only four reads of %j', async (of) => {
  const { data, guest } = await withGuest();
  await data.set('public/a', 'x'.repeat(60_000));
  guest.isSilent = true;
  for (let id = 0; id < 6; id += 1) await guest.say(read(of, id));
  const reads = data.items.mock.calls.filter(([, options = {}]) => 'timeout' in options);
  expect(reads).toHaveLength(4);
});

test('concurrent responses share the reads that confirm their grant', async () => {
  const { server, data, guest } = await withGuest();
  await Promise.all(times(5, () => server.confirmer.confirm({ ...guest.grant, revision: 1 })));
  expect(data.items).toHaveBeenCalledTimes(2);
});

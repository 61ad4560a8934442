import { setImmediate } from 'node:timers/promises';
import { expect, test, vi } from 'vitest';
import type { Diagnosis } from '../../../src/rooms/library/index.ts';
import { installActionsAgent } from '../../../src/rooms/keeper/page/page-actions.ts';

function pageWithRoom() {
  const scope = {} as typeof globalThis;
  installActionsAgent({ seam: 'seam', versionKey: 'version', requestTopic: 'calls' }, scope);
  const seam = { commit: vi.fn().mockResolvedValue('applied'), read: vi.fn().mockResolvedValue([]) };
  const room = { [Symbol.for('seam')]: seam };
  const agent = scope.tabraftActions;
  const find = (phase: string, actions: object | null = null) =>
    agent.find(room, { phase, actions } as Diagnosis).then(({ roomActions }) => roomActions);
  return { agent, room, seam, find };
}

test('held actions commit only after they are released', async () => {
  const { agent, room, seam } = pageWithRoom();
  const { commit } = seam;
  agent.hold(room);
  const committing: unknown = seam.commit(['takeover'], 'first');
  await setImmediate();
  expect(commit).not.toHaveBeenCalled();
  agent.release();
  expect(await committing).toBe('applied');
  expect(commit.mock.calls).toEqual([[['takeover'], 'first']]);
});

test('a page without actions reads the room’s data to find out whether the room uses actions', async () => {
  const { seam, find } = pageWithRoom();
  expect(await find('joining')).toBe('unknown');
  seam.read.mockRejectedValueOnce(new Error('timed out'));
  expect([await find('ready'), await find('ready')]).toEqual(['unknown', 'none']);
  seam.read.mockResolvedValueOnce([{ key: 'version' }]);
  expect([await find('ready'), await find('ready')]).toEqual(['some', 'some']);
  const reads = ['linearizable', 'linearizable', 'local'];
  expect(seam.read.mock.calls).toMatchObject(reads.map((consistency) => [['version'], { consistency }]));
});

test('a page skips the read if it already knows the room’s actions version', async () => {
  const { seam, find } = pageWithRoom();
  expect(await find('ready', { highestVersion: 0 })).toBe('some');
  expect(seam.read).not.toHaveBeenCalled();
});

test('only requests of newer clients are counted, and all messages still reach their listeners', async () => {
  const { agent } = pageWithRoom();
  const listeners = new Map<string, (body: unknown, page: string) => void>();
  const seam = { listen: listeners.set.bind(listeners) };
  const room = { [Symbol.for('seam')]: seam };
  const find = () => agent.find(room, { actions: { version: 2, highestVersion: 2 } } as Diagnosis);
  const onNewer = vi.fn();
  agent.watchCallers(room, onNewer);
  await find();
  const messages = [1, 2, 3].map((version) => [{ version }, 'page'] as const);
  for (const topic of ['calls', 'other']) {
    const listener = vi.fn();
    seam.listen(topic, listener);
    for (const message of messages) listeners.get(topic)?.(...message);
    expect(listener.mock.calls).toEqual(messages);
  }
  expect(onNewer).toHaveBeenCalledOnce();
  expect(await find()).toMatchObject({ newerRequests: 1 });
});

import { expect, it } from 'vitest';
import type { Message } from '../../../../src/core/message.ts';
import { createRandom } from '../../../../src/core/common/random.ts';
import { raftRules } from '../../../../src/instruments/rules.ts';
import { createReplica, type NodeParts } from '../../../../src/node/replica/replica.ts';
import { MemoryStorage } from '../../../../src/node/storage/memory.ts';
import { bytes, configuration, id, logOf, options } from '../../../support/core-cluster.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

it.each<[string, Pick<NodeParts, 'rules'>]>([
  ['an app', {}],
  ['the lab', { rules: raftRules }],
])('a paused leader in %s rejects an undecodable command once it resumes', async (_, rules) => {
  const stored = { hardState: null, snapshot: null, entries: logOf(configuration('A', 'B')) };
  const storage = new MemoryStorage();
  await storage.write({ ...stored, compactTo: null, truncateFrom: null });
  const clock = new ManualClock();
  const sent: Message[] = [];
  const node = createReplica({
    options: options('A'),
    stored,
    storage,
    clock,
    random: createRandom(1),
    maxPausedMessages: 10,
    send: (message) => sent.push(message),
    ...rules,
  });
  const passes = async (): Promise<void> => {
    clock.advance(node.driver.raft.options.tickMs);
    await new Promise((resolve) => setTimeout(resolve));
  };
  for (let ticks = 0; ticks < 20; ticks += 1) await passes();
  expect(node.raft.role).toBe('leader');
  const { lastIndex } = node.raft.log;

  const rejections = (): string[] =>
    sent.flatMap((message) => {
      const result = message.type === 'forwardResponse' ? message.result : null;
      return result === null || result.outcome === 'ok' ? [] : [`${result.outcome}: ${result.reason}`];
    });
  node.driver.pause();
  node.receive({
    type: 'forwardRequest',
    from: id('B'),
    to: id('A'),
    term: node.raft.term,
    request: 1,
    attempt: 1,
    operation: { kind: 'command', command: bytes(9, 0), repeatable: true },
  });
  await passes();
  expect(rejections()).toEqual([]);

  node.driver.resume();
  await passes();
  expect(rejections()).toEqual([expect.stringMatching(/^unknown: The command was refused: /)]);
  expect(node.raft.log.lastIndex).toBe(lastIndex);
});

import { expect, it } from 'vitest';
import { KeyValueMachine } from '../../../../src/core/kv/machine.ts';
import { createRaft } from '../../../../src/core/raft/state.ts';
import { contentOf, RestoredDisk } from '../../../../src/lab/node/restored.ts';
import { Played, SETTLE_MS, write } from './played.ts';

it('a restarted node reports the last write that is on its disk but not yet applied', async () => {
  const played = await Played.start();
  await played.play(write('x', 'first'), SETTLE_MS, write('x', 'last'), SETTLE_MS);
  const before = played.node('B');
  const { log, options, disk } = before.raft;
  const { lastWrite } = contentOf(before.raft, before.values, { logEnd: null, lastWrite: null }).content;
  const entries = log.range(1, log.lastIndex);
  const raft = createRaft(options, { hardState: disk.writtenHardState, snapshot: null, entries });
  const values = new KeyValueMachine();
  const report = contentOf(raft, values, { logEnd: null, lastWrite });
  expect(new RestoredDisk(raft, 0).describe(values, report)).toMatchObject({
    entries: log.lastIndex,
    unapplied: { index: log.lastIndex, value: 'last' },
  });
});

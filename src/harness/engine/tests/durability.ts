import type { TestRun } from '../test-run.ts';
import { reasonOf, shown } from '../words.ts';
import { cutOff } from '../scenarios/quorums.ts';

const VALUE = 'kept';
/** The crash ends a stall. This limit matters only if the test's own tab closes first. */
const STALL_MS = 60_000;
const ONE_ATTEMPT = { attemptMs: 1500, totalMs: 0 };

/** Checks that acknowledged writes survive a crash of all voters. */
export async function durability(run: TestRun): Promise<void> {
  const { isInMemory, name: own } = await run.status();
  run.need(isInMemory !== true, 'This tab stores its data only in memory, so a crash would destroy it.');
  const { voters } = run;
  const key = run.key('kept');
  const written = await run.client('writer').put(key, VALUE);
  run.need(written.outcome === 'ok', `the write did not succeed: ${reasonOf(written)}`);
  run.step('wrote a key');
  const minority = voters.slice(0, Math.ceil(voters.length / 2) - 1);
  const hasty = run.module === null ? [] : await writeWhileStalled(run, minority);

  for (const voter of voters) {
    await run.takeDown(voter, 'crash');
    run.onFault('crash', voter);
  }
  run.progress(0.5, 'restarting the voters');
  // This tab's node is the last, because the tab cannot reach the others while it restarts.
  for (const voter of voters.filter((name) => name !== own)) await run.bringBack(voter);
  if (own !== null) await run.bringBack(own);
  await run.settle(voters.length);
  await run.repair();
  run.step(`crashed and restarted ${voters.join(', ')}`);

  for (const voter of voters) await expectKept(run, voter, key);
  run.step(`${voters.join(', ')} read the key`);
  if (hasty.length === 0) return;
  await run.setRules(cutOff(minority));
  for (const each of hasty) await expectKept(run, voters.at(-1) ?? '', each);
}

/**
 * Stalls the disks of a majority, so that no write can become durable there before the crash. A disk is too fast to
 * lose a write by chance. Returns the keys whose writes were acknowledged nevertheless.
 */
async function writeWhileStalled(run: TestRun, minority: readonly string[]): Promise<string[]> {
  const stalled = run.voters.filter((voter) => !minority.includes(voter));
  for (const voter of stalled) {
    const { custom } = run.at(voter);
    run.faultsInForce.add(() => custom.stallDisk(0));
    const result = await custom.stallDisk(STALL_MS);
    run.need(result.outcome === 'ok', `the disk of ${voter} could not be stalled: ${reasonOf(result)}`);
  }
  // A module may wait only for its own disk, or only for those of others, so write on both sides.
  const writes = [...minority.slice(0, 1), ...stalled.slice(0, 1)].map(async (writer) => {
    const key = run.key(`stalled-${writer}`);
    const { outcome } = await run.newClient('writer', writer, ONE_ATTEMPT).put(key, VALUE);
    const end = outcome === 'ok' ? 'was acknowledged' : 'was not acknowledged';
    run.step(`while the disks of ${stalled.join(', ')} were stalled, a write at ${writer} ${end}`);
    return outcome === 'ok' ? [key] : [];
  });
  return (await Promise.all(writes)).flat();
}

async function expectKept(run: TestRun, reader: string, key: string): Promise<void> {
  const read = await run.newClient('reader', reader).get(key);
  run.need(read.outcome === 'ok', `${reader} could not read: ${reasonOf(read)}`);
  run.expect(
    read.value === VALUE,
    `after the crash, ${reader} read ${shown(read.value)}, although "${VALUE}" was acknowledged`,
  );
}

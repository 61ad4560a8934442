import { expect, onTestFinished, test, vi } from 'vitest';
import { failOperation } from '../../../support/keeper/failed-command.ts';
import { interruptCommand } from '../../../support/keeper/interrupted-command.ts';
import { KEEPER_MUTANTS } from '../../../support/keeper/mutants.ts';
import { gateSample } from '../../../support/gate-sample.ts';

vi.mock(
  'node:fs/promises',
  async () => (await import('../../../support/keeper/memory-files.ts')).FS_PROMISES,
);

// The full tier runs each command with each fault.
test.each(
  gateSample(1, [
    ['older-backup-replaces-newer', 'shutdown', 'alone', 'a reverted profile', 'a backup was lost'],
    ['release-erases-last-replica', 'release', 'alone', 'the members leaving', 'the room was lost'],
    [
      'restore-erases-unsaved-replica',
      'restore',
      'alone',
      'a full backup folder',
      'the old replica was lost',
    ],
    ['local-backup-counts-as-complete', 'backup-now', 'without its majority', 'a crash', 'is incomplete'],
  ]),
)(
  'the mutant %s makes an interrupted %s lose data, and the real code does not',
  async (name, command, setup, fault, violation) => {
    await interruptCommand(command, setup, [fault]);
    onTestFinished(KEEPER_MUTANTS[name]());
    await expect(interruptCommand(command, setup, [fault])).rejects.toThrow(violation);
  },
);

test.each([
  ['release-closes-page-first', 'release'],
  ['new-link-closes-page-first', 'move'],
] as const)(
  'the mutant %s makes a %s on a broken site stop the room, and the real code does not',
  async (name, operation) => {
    const run = () =>
      failOperation(operation, 'alone', ['a broken deploy'], (step) => step === 'load a page');
    await run();
    onTestFinished(KEEPER_MUTANTS[name]());
    await expect(run()).rejects.toThrow('the member cannot write');
  },
);

test('releasing a room removes a running keeper’s replicas without reloading the site', async () => {
  const { steps } = await failOperation('release', 'with a second tab and room', [], (step) =>
    /^(load a page|delete a replica)$/.test(step),
  );
  // The last page only cleans up, after the room has been released.
  expect(steps).toEqual(['load a page', ...Array<string>(3).fill('delete a replica'), 'load a page']);
});

test.each(['forget', 'restore'] as const)(
  '--%s hands the old room’s vote to no member',
  async (operation) => {
    const { steps } = await failOperation(operation, 'alone', [], (step) => step === 'forget a room');
    expect(steps).toEqual(['forget a room']);
  },
);

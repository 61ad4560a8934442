import { describe, test, vi } from 'vitest';
import { COMMANDS, interruptCommand } from '../../../support/keeper/interrupted-command.ts';
import { failOperation, OPERATIONS } from '../../../support/keeper/failed-command.ts';
import { SETUPS, type Setup } from '../../../support/keeper/world.ts';

vi.mock(
  'node:fs/promises',
  async () => (await import('../../../support/keeper/memory-files.ts')).FS_PROMISES,
);

describe.each(Object.keys(SETUPS) as Setup[])('a keeper %s', (setup) => {
  test.for(COMMANDS)(
    'loses nothing if any step of %s is interrupted',
    { timeout: 1_500_000 },
    async (command, { annotate }) => {
      const { steps, points } = await interruptCommand(command, setup);
      await annotate(`${steps.length} steps, ${points} interruption points`);
    },
  );

  test.for(OPERATIONS)(
    'lets its members write if any step of %s fails',
    { timeout: 1_500_000 },
    async (operation, { annotate }) => {
      const { steps, points } = await failOperation(operation, setup);
      await annotate(`${steps.length} steps, ${points} interruption points`);
    },
  );
});

import { expect, test, vi } from 'vitest';
import { RecoveryCalls } from '../../../../src/rooms/library/recovery/recovery-calls.ts';

test('the pause after a failed call leaves no timer behind when the tab closes', async () => {
  const cancel = vi.fn();
  const calls = new RecoveryCalls({ now: () => 0, after: () => cancel } as never, () => undefined);
  await expect(calls.run('start-anew', true, () => Promise.reject(new Error('No.')))).rejects.toThrow('No.');
  expect(cancel).not.toHaveBeenCalled();
  await calls.close();
  expect(cancel).toHaveBeenCalledOnce();
});

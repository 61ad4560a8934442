import { expect, vi } from 'vitest';

/** Whether a call succeeds. The only other outcome that passes is `invalid`. */
export async function isAccepted(call: () => unknown): Promise<boolean> {
  // The executor logs each action that throws `invalid`.
  const logged = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  try {
    await call();
    return true;
  } catch (error) {
    expect(error).toMatchObject({ code: 'invalid', outcome: 'failed' });
    return false;
  } finally {
    logged.mockRestore();
  }
}

import type { Page } from 'playwright';
import { takeText } from './blob-text.ts';

/** A replica that recovery has discarded and saved as a backup, because it may have had writes that the room lacks. */
export interface PageRollback {
  readonly savedAt: number;
  /** Eight hex digits of the content's hash. */
  readonly digest: string;
  /** Transfers the backup from the page. */
  text(): Promise<string>;
}

/** Passes the open room's rollbacks to `use`, and frees them in the page afterwards. */
export async function withRollbacks<T>(
  page: Page,
  use: (rollbacks: PageRollback[]) => Promise<T>,
): Promise<T> {
  const handle = await page.evaluateHandle(() => tabraftKeeper.room().rollbacks());
  try {
    const found = await handle.evaluate((all) =>
      Promise.all(
        all.map(async ({ savedAt, backup }) => {
          const hash = await crypto.subtle.digest('SHA-256', await backup.arrayBuffer());
          return { savedAt, digest: new DataView(hash).getUint32(0).toString(16).padStart(8, '0') };
        }),
      ),
    );
    const textAt = async (index: number): Promise<string> =>
      takeText(
        await handle.evaluateHandle(
          (all, at) => all[at]?.backup ?? Promise.reject(new RangeError('No such rollback.')),
          index,
        ),
      );
    return await use(found.map((rollback, index) => ({ ...rollback, text: () => textAt(index) })));
  } finally {
    await handle.dispose();
  }
}

import { open, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';

/**
 * Writes a file that only this user can read, because the links and backups of `tabraft keep` are secret. It writes the
 * temporary file `part` and renames it, so after a crash or a power cut the file has its old content or all of the new.
 * A room's backups have different names but share one `part`, so the next backup removes the leftover of a crash.
 */
export async function writePrivateFile(
  file: string,
  content: string | Uint8Array,
  part = `${file}.part`,
): Promise<void> {
  await rm(part, { force: true });
  try {
    // The mode applies only to a new file, so any leftover was removed above, and `wx` fails if the file exists.
    const handle = await open(part, 'wx', 0o600);
    try {
      await handle.writeFile(content);
      await handle.sync();
    } finally {
      await handle.close();
    }
    await rename(part, file);
  } finally {
    await rm(part, { force: true });
  }
  // Syncing the folder makes the rename durable. Windows cannot do that.
  if (process.platform === 'win32') return;
  const folder = await open(dirname(file), 'r');
  await folder.sync().finally(() => folder.close());
}

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { BrowserContext } from '@playwright/test';
import { builtLab } from './fixtures.ts';

/**
 * Makes the lab's clusters full with so many members. The shipped page has no option for that, so the browser gets a
 * changed worker script. Call it before the first page opens.
 */
export async function limitMembers(context: BrowserContext, members: number): Promise<void> {
  await context.route(/\/assets\/worker-.*\.js$/, async (route) => {
    const source = await readFile(join(builtLab(), new URL(route.request().url()).pathname), 'utf8');
    const body = source.replace('.maxMembers??', `.maxMembers*0+${members}??`);
    if (body === source) throw new Error('The worker no longer reads the option maxMembers in this form.');
    await route.fulfill({ contentType: 'text/javascript', body });
  });
}

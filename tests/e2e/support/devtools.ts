import type { BrowserContext, Page } from '@playwright/test';
import type * as Devtools from '../../../src/rooms/devtools/index.ts';
import type { AppSite, Driven } from './app-site.ts';

declare global {
  var unmountDevtools: () => void;
}

/** Opens the site without the test kit, so that the page runs the worker that ships. */
export async function plainPage(context: BrowserContext, { url }: AppSite): Promise<Page & Driven> {
  const page = await context.newPage();
  await page.goto(url);
  return page;
}

export function mount(page: Page, room: 'appCluster' | 'appGuest' = 'appCluster'): Promise<void> {
  return page.evaluate(
    async ({ path, name }) => {
      const { mountDevtools } = (await import(path)) as typeof Devtools;
      globalThis.unmountDevtools = mountDevtools(globalThis[name]);
    },
    { path: '/lib/devtools.js', name: room },
  );
}

export function click(
  page: Page,
  name: string | RegExp,
  role: 'button' | 'tab' | 'option' = 'button',
): Promise<void> {
  return page.getByRole(role, { name, exact: true }).click();
}

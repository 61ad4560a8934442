import type { BrowserContext, Locator, Page } from '@playwright/test';
import { build, preview } from 'vite';
import { installPackage } from '../../../scripts/testing/install-package.mjs';
import { placeExample } from './example-builds.ts';
import { test as base, expect } from './fixtures.ts';

/** A tab of `examples/todo`, as its user works it. */
export class TodoTab {
  readonly title: Locator;
  readonly items: Locator;

  constructor(readonly page: Page) {
    this.title = page.getByLabel('List title');
    this.items = page.getByTestId('todo-item');
  }

  static async open(browser: BrowserContext, url: string): Promise<TodoTab> {
    const tab = new TodoTab(await browser.newPage());
    await tab.page.goto(url);
    await tab.loaded();
    return tab;
  }

  get listId(): string {
    return new URL(this.page.url()).searchParams.get('list') ?? '';
  }

  async loaded(): Promise<void> {
    await expect(this.title).toBeEnabled();
  }

  async saved(): Promise<void> {
    await expect(this.page.getByRole('status')).toHaveText('Saved');
  }

  link(): Promise<string> {
    return this.page.getByLabel('List link').inputValue();
  }

  item(title: string): Locator {
    return this.items.filter({ has: this.page.getByText(title, { exact: true }) });
  }

  async add(...titles: string[]): Promise<void> {
    const field = this.page.getByPlaceholder('What needs to be done?');
    for (const title of titles) {
      await field.pressSequentially(title);
      await field.press('Enter');
    }
  }

  /** Replaces the title of a todo, and ends the edit with a key. */
  async edit(title: string, text: string, key = 'Enter'): Promise<void> {
    await this.item(title).getByTestId('todo-title').dblclick();
    await this.page.keyboard.press('ControlOrMeta+a');
    await this.page.keyboard.type(text);
    await this.page.keyboard.press(key);
  }

  async follow(name: string): Promise<void> {
    await this.page.getByRole('link', { name, exact: true }).click();
  }

  /** The titles, with `+` before a completed one. */
  shown(): Promise<string[]> {
    return this.items.evaluateAll((items) =>
      items.map((item) => (item.classList.contains('completed') ? '+' : '') + item.textContent),
    );
  }

  async expectToShow(...titles: string[]): Promise<void> {
    await expect.poll(() => this.shown(), { intervals: [20, 50, 100] }).toEqual(titles);
  }
}

/** `todoUrl`: the example, built from the package's tarball. */
export const test = base.extend<object, { todoUrl: string }>({
  todoUrl: [
    async ({}, use) => {
      const root = await placeExample((await installPackage()).fromTarball, 'todo');
      const config = { root, logLevel: 'error', preview: { port: 0 } } as const;
      await build(config);
      const server = await preview(config);
      await use(server.resolvedUrls?.local[0] ?? '');
      await server.close();
    },
    { scope: 'worker', timeout: 600_000 }, // npm and two builds, on a machine that may be busy
  ],
});

import type { Cluster } from '../../src/rooms/library/index.ts';
import type { SimTab } from '../../src/rooms/simulated-browser/tab.ts';
import { play } from './play-block.ts';
import type { OpenTab } from './sim-tabs.ts';
import { recipeScript } from './recipes.ts';

const recipe = recipeScript('shop.js');

export interface ShopPage extends OpenTab {
  readonly downloads: readonly Blob[];
  /** The messages that the page has shown. */
  readonly messages: readonly string[];
  /** Runs the page's `setInterval` callbacks, so that a test need not simulate an hour. */
  runIntervals(): Promise<unknown>;
}

/** Runs the shop recipe in a tab. `link` is the link in the page's URL. */
export async function openShop(tab: SimTab, link = ''): Promise<ShopPage> {
  const downloads: Blob[] = [];
  const messages: string[] = [];
  const intervals: (() => Promise<void>)[] = [];
  const anchor = { href: new Blob(), click: (): number => downloads.push(anchor.href) };
  const globals = {
    openCluster: tab.openCluster.bind(tab),
    takeLink: () => link,
    localStorage: { getItem: (key: string) => tab.browser.localStorage.get(key) ?? null },
    document: { createElement: () => anchor },
    URL: { createObjectURL: (blob: Blob) => blob, revokeObjectURL: () => undefined },
    setTimeout: (callback: () => void, ms: number) => tab.page.after(ms, callback),
    setInterval: (callback: () => Promise<void>) => intervals.push(callback),
    show: (message: string) => messages.push(message),
  };
  const cluster = await play<Cluster>(recipe, globals, 'openShop(show)');
  return {
    tab,
    cluster,
    downloads,
    messages,
    runIntervals: () => Promise.all(intervals.map((run) => run())),
  };
}

import type { Page, Worker } from 'playwright';

/** What tabs and their workers have done since `countActivity`. */
export interface Activity {
  /** Transactions of IndexedDB that may write. */
  readonly writes: number;
  /** Messages on data channels and broadcast channels. */
  readonly messages: number;
}

type Counting = typeof globalThis & { activity?: { writes: number; messages: number } };

/** Starts to count in these tabs and their workers. Returns a function that reads the totals. */
export async function countActivity(pages: readonly Page[]): Promise<() => Promise<Activity>> {
  const scopesOf = (): Pick<Worker, 'evaluate'>[] => pages.flatMap((page) => [page, ...page.workers()]);
  await Promise.all(scopesOf().map((scope) => scope.evaluate(startCounting)));
  return async () => {
    const all = await Promise.all(scopesOf().map((scope) => scope.evaluate(readCounts)));
    const total = (kind: keyof Activity): number => all.reduce((sum, each) => sum + each[kind], 0);
    return { writes: total('writes'), messages: total('messages') };
  };
}

/** Runs in a page or a worker. */
function startCounting(): void {
  if ('activity' in globalThis) return;
  const activity = { writes: 0, messages: 0 };
  (globalThis as Counting).activity = activity;
  for (const [owner, method] of [
    [RTCDataChannel, 'send'],
    [BroadcastChannel, 'postMessage'],
    [IDBDatabase, 'transaction'],
  ] as const) {
    const real = Reflect.get(owner.prototype, method) as (...args: unknown[]) => unknown;
    Reflect.set(owner.prototype, method, function (this: unknown, ...args: unknown[]) {
      if (method !== 'transaction') activity.messages += 1;
      else if (args[1] === 'readwrite') activity.writes += 1;
      return real.apply(this, args);
    });
  }
}

/** Runs in a page or a worker. */
function readCounts(): Activity {
  const { activity } = globalThis as Counting;
  if (activity === undefined) throw new Error('A worker has started during the count.');
  return activity;
}

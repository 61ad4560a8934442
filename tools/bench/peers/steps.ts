/** What a benchmark does with the page of any compared app. */

import { setTimeout as pause } from 'node:timers/promises';
import type { Page } from 'playwright';
import type { BenchContext } from '../benchmark.ts';

const STEP_TIMEOUT_MS = 60_000;
const POLL_MS = 100;

export interface SeenWrite {
  readonly confirmedMs: number;
  readonly shownMs: number;
  /** In milliseconds since the epoch. */
  readonly shownAt: number;
}

export async function fill(page: Page): Promise<void> {
  await inTime(
    'The first writes',
    page.evaluate(() => window.board.fill()),
  );
}

export async function firstDataMs(page: Page): Promise<number> {
  return inTime(
    'Showing the data',
    page.evaluate(() => window.board.firstDataMs()),
  );
}

/** Writes a new key, and waits until both the writer has its confirmation and the reader shows it. */
export async function writeAndSee(writer: Page, reader: Page): Promise<SeenWrite> {
  const name = crypto.randomUUID();
  const showing = reader.evaluate((key) => window.board.shownAt(key), name);
  const writing = writer.evaluate((key) => window.board.write(key), name);
  const [shownAt, { calledAt, confirmedAt }] = await inTime('A write', Promise.all([showing, writing]));
  return { confirmedMs: confirmedAt - calledAt, shownMs: shownAt - calledAt, shownAt };
}

export async function invite(page: Page): Promise<string> {
  return page.evaluate(async () => (await window.board.store).invite?.() ?? '');
}

export async function untilSettled(pages: readonly Page[]): Promise<void> {
  const poll = async (page: Page): Promise<void> => {
    const isSettled = async (devices: number): Promise<boolean> =>
      (await window.board.store).isSettled?.(devices) ?? true;
    while (!(await page.evaluate(isSettled, pages.length))) await pause(POLL_MS);
  };
  await inTime('Connecting all devices directly', Promise.all(pages.map(poll)));
}

/** Throws if the product has a leader, and that is another page. The figures would then have the wrong names. */
export async function checkLeader(page: Page): Promise<void> {
  if (!(await page.evaluate(async () => (await window.board.store).isLeader?.() ?? true)))
    throw new Error('The first tab no longer leads. The machine may be too busy.');
}

/** A call to a browser that is being killed may never settle. The peers' servers must end all the same. */
export async function unlessInterrupted(
  { checkInterrupt }: BenchContext,
  work: Promise<void>,
): Promise<void> {
  const done = work.then(() => true);
  while (!(await Promise.race([done, pause(POLL_MS, false)]))) checkInterrupt();
}

async function inTime<T>(what: string, step: Promise<T>): Promise<T> {
  const timeout = pause(STEP_TIMEOUT_MS, null, { ref: false }).then(() => {
    throw new Error(`${what} took more than ${STEP_TIMEOUT_MS / 1000} s.`);
  });
  return Promise.race([step, timeout]);
}

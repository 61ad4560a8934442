import type { Frame, Page } from '@playwright/test';
import { AppTab, test } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';

// The frames of one origin in a tab share its `sessionStorage`, where each opening notes its member.

/** Adds a frame that shows `url`. */
async function addFrame(page: Page, url: string, isInShadow: boolean): Promise<Frame> {
  const element = await page.evaluateHandle(
    async (given) => {
      const host = document.body.appendChild(document.createElement('div'));
      const frame = Object.assign(document.createElement('iframe'), { src: given.url });
      (given.isInShadow ? host.attachShadow({ mode: 'open' }) : host).append(frame);
      await new Promise((resolve) => frame.addEventListener('load', resolve));
      return frame;
    },
    { url, isInShadow },
  );
  const frame = await element.contentFrame();
  if (frame === null) throw new Error('The frame has no content.');
  return frame;
}

/** Opens the cluster, and returns the name of the frame's member. */
async function openIn(frame: Frame): Promise<string | null> {
  const tab = new AppTab({
    evaluate: frame.evaluate.bind(frame) as Page['evaluate'],
    close: () => Promise.resolve(),
  } as never);
  await tab.open();
  await tab.until({ phase: 'ready' });
  return (await tab.status()).name;
}

/** The members that the tab has noted. A frame that finds another frame's member there waits three seconds for it. */
const notedIn = (frame: Frame): Promise<string[]> =>
  frame.evaluate(() =>
    Object.keys(sessionStorage)
      .filter((key) => /^tabraft\/.*\/\d+$/.test(key))
      .sort()
      .map((key) => sessionStorage.getItem(key) ?? ''),
  );

for (const [place, host, isInShadow] of [
  ['a page of their origin', 'localhost', false],
  ['a page of another origin', '127.0.0.1', false],
  ['shadow roots', 'localhost', true],
] as const) {
  test(`two frames in ${place} each keep their own member`, async ({ context, site }) => {
    const page = await context.newPage();
    await page.goto(site.url.replace('localhost', host));
    const add = (): Promise<Frame> => addFrame(page, site.url, isInShadow);
    const first = await add();
    const second = await add();
    expect([await openIn(first), await openIn(second)]).toEqual(['A', 'B']);
    const noted = await notedIn(first);
    expect(new Set(noted).size).toBe(2);

    await second.goto(`${site.url}?again`);
    expect([await openIn(second), await notedIn(second)]).toEqual(['B', noted]);

    await (await second.frameElement()).evaluate((element) => (element as Element).remove());
    const third = await add();
    expect([await openIn(third), await notedIn(third)]).toEqual(['B', noted]);

    await page.reload();
    const again = [await add(), await add()] as const;
    expect([await openIn(again[0]), await openIn(again[1]), await notedIn(again[0])]).toEqual([
      'A',
      'B',
      noted,
    ]);
  });
}

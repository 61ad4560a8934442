import { beforeEach, describe, expect, test } from 'vitest';
import type { FaultRule } from '../../src/lab/model/api.ts';
import type { PageView } from '../../src/lab/model/view.ts';
import { clusterOf, isolationOf, onLink, splitOf, withStates } from './cluster-of.ts';
import { FONTS, setFont } from './fonts.ts';
import { shiftsWhile } from './painting.ts';
import {
  all,
  goTo,
  openPageForEachTest,
  resize,
  show,
  stage,
  toggleDetails,
  untilDrawn,
} from './stage-page.ts';

openPageForEachTest();

const PARTS = [
  '.say, .tool, .calls, .algorithms, .footnotes',
  '.card, .seat, .handle, .remedy',
  '.note, .heading .place, .member :is(.badge, .facts > *, .box, .memory), .numbers',
  '.legend span',
].join();
/** The handle of a link that works is a circle. */
const ROUND = '.handle.open';
/** Each of these must have room for all its words. */
const WORDS = '.face, .seat, .role, .term, .value, .box, .box bdi, .heading .place';
/** Rounding, in pixels. */
const SLACK = 0.5;

interface Part {
  readonly name: string;
  readonly box: DOMRect;
  readonly isRound: boolean;
}

function nameOf(element: HTMLElement): string {
  const owner = element.closest<HTMLElement>('[data-name]') ?? element.querySelector('[data-name]');
  return `${element.classList[0] ?? element.localName} "${owner?.dataset['name'] ?? element.textContent.trim()}"`;
}

/** A circle is a point with a radius around it. */
function overlap(one: Part, other: Part): boolean {
  const radius = ({ box, isRound }: Part): number => (isRound ? box.width / 2 : 0);
  const reach = radius(one) + radius(other);
  const a = one.box;
  const b = other.box;
  const dx = Math.max(a.left - b.right, b.left - a.right) + reach;
  const dy = Math.max(a.top - b.bottom, b.top - a.bottom) + reach;
  if (reach === 0) return dx < -SLACK && dy < -SLACK;
  return Math.hypot(Math.max(0, dx), Math.max(0, dy)) < reach - SLACK;
}

function flaws(): string[] {
  const edge = stage().getBoundingClientRect();
  const parts = all(PARTS)
    .filter((element) => element.checkVisibility())
    .map((element) => ({
      name: nameOf(element),
      box: element.getBoundingClientRect(),
      isRound: element.matches(ROUND),
    }));
  const isOutside = ({ box }: Part): boolean =>
    Math.max(edge.left - box.left, box.right - edge.right, edge.top - box.top, box.bottom - edge.bottom) >
    SLACK;
  // The crown of a small card stands on its corner.
  const clipped = all(WORDS).filter(
    (part) => !part.matches('.letter .face, .dot .face') && part.scrollWidth > part.clientWidth,
  );
  return [
    ...parts.filter(isOutside).map(({ name }) => `${name} crosses the edge`),
    ...clipped.map((part) => `${nameOf(part)} is clipped`),
    ...parts.flatMap((one, at) =>
      parts.slice(at + 1).flatMap((other) => (overlap(one, other) ? `${one.name} covers ${other.name}` : [])),
    ),
  ];
}

const SLOW: Omit<FaultRule, 'id'> = { kind: 'delay', delayMs: [300, 600] };

/** What can be the matter with a cluster of so many members. */
function statesOf(count: number, voters: number): Record<string, Partial<PageView>> {
  const cluster = clusterOf(count, voters);
  return {
    healthy: cluster,
    'with learners': clusterOf(count, 3),
    violated: clusterOf(count, voters, { members: ['A', 'B'], index: 6, term: 3 }),
    'with members down': withStates(cluster, { A: 'stopped', C: 'paused' }),
    'with a member isolated': { ...cluster, rules: isolationOf('B') },
    split: { ...cluster, rules: splitOf(['A', 'B'], 'CDEFGHI'.split('')) },
    'with faulty links': {
      ...cluster,
      rules: [...onLink('A', 'B', { kind: 'drop' }), ...onLink('B', 'C', SLOW)],
    },
  };
}

/** The handles of a large ring follow the member that was chosen last. The second click closes its menu. */
async function flawsWithEachHub(count: number): Promise<string[]> {
  const cards = all('.card:not(.dot)');
  const found: string[] = [];
  for (const card of count > 5 ? cards : cards.slice(0, 1)) {
    card.click();
    card.click();
    await untilDrawn();
    found.push(...flaws());
  }
  return found;
}

describe.each([
  [390, 844, 'lessons'],
  [1280, 720, 'lessons'],
  [1280, 720, 'logs'],
  [1920, 1080, 'lessons'],
])('at %i by %i px, next to the %s view', (width, height, place) => {
  test.each(['off', 'on'])(
    'nothing overlaps, is clipped or overflows the stage, with Details %s',
    async (details) => {
      await goTo(place);
      await resize(width, height);
      if (details === 'on') await toggleDetails();
      const found: string[] = [];
      for (const count of [1, 2, 3, 4, 5, 6, 7, 8, 9, 20, 64])
        for (const [name, state] of Object.entries(statesOf(count, count > 9 ? 5 : count))) {
          await show(state);
          expect(all('.card')).toHaveLength(count);
          const own = await flawsWithEachHub(count);
          found.push(...own.map((flaw) => `${count} members, ${name}: ${flaw}`));
        }
      expect([...new Set(found)]).toEqual([]);
    },
  );
});

describe.each(FONTS)('in a %s font', (font) => {
  beforeEach(() => setFont(font));

  describe.each([
    [390, 844],
    [1280, 800],
  ])('at %i by %i px', (width, height) => {
    /** Cards move by a transform, which the browser does not count as a shift. */
    const boxes = (): string[] =>
      all('.card, .seat, .ring, .logs').map((part) => JSON.stringify(part.getBoundingClientRect()));

    test('the layout does not shift while members fill the empty slots', async () => {
      await resize(width, height);
      await show(clusterOf(1));
      const before = boxes();
      for (const cluster of [clusterOf(2, 1), clusterOf(3, 1), clusterOf(3)]) {
        expect(await shiftsWhile(() => show(cluster))).toEqual([]);
        expect(boxes()).toEqual(before);
      }
    });

    test('the layout does not shift when a fault starts or ends', async () => {
      // The first fault takes the tour to its next step, which is meant to be seen.
      await show({ rules: isolationOf('C') });
      await show({});
      await resize(width, height);
      const before = boxes();
      const cluster = clusterOf(3);
      const faults = [
        withStates(cluster, { B: 'stopped' }),
        withStates(cluster, { C: 'paused' }),
        { rules: isolationOf('A') },
        { rules: onLink('B', 'C', SLOW) },
      ];
      for (const state of faults.flatMap((fault) => [fault, cluster])) {
        expect(await shiftsWhile(() => show(state))).toEqual([]);
        expect(boxes()).toEqual(before);
      }
    });
  });
});

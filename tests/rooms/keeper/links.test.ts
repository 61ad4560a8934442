import { expect, test } from 'vitest';
import { applyLimits, parseLinks, roomIdOf } from '../../../src/rooms/keeper/links.ts';
import { LINK, OTHER_SECRET, SECRET } from '../../support/kept-room.ts';

const OTHER_URL = LINK.url.replace(SECRET, OTHER_SECRET);
const THIRD_URL = LINK.url.replace(SECRET, 'thirdthirdthirdthird_A');

test('a links file may contain empty lines and comments, including comments with links', () => {
  const text = `#${OTHER_URL}\r\n \r\n  ${LINK.url}\t# Friday (${THIRD_URL})\r\n# Room 1 was released: ${OTHER_URL}`;
  expect(parseLinks(text)).toEqual([{ ...LINK, line: 3 }]);
});

test.each([
  [`https://app.test/#g=${'A'.repeat(87)}`, 'guest’s link'],
  [OTHER_URL.slice(0, -3), 'damaged'],
  ['https://app.test/', 'does not identify a room'],
  [`#c=${OTHER_SECRET}`, 'not a complete link'],
  [`file:///index.html#c=${OTHER_SECRET}`, 'not a complete link'],
  [`${THIRD_URL} ${OTHER_URL}`, 'text other than the link'],
  [`${THIRD_URL}${OTHER_URL}`, 'more than one link'],
  [`${THIRD_URL},${OTHER_URL}`, 'more than one link'],
  [`${THIRD_URL}#c=${OTHER_SECRET}`, 'more than one link'],
  [`${THIRD_URL} # Friday${OTHER_URL}`, 'more than one link'],
  [`# Friday’s dinner${THIRD_URL}`, 'more than one link'],
  [LINK.url, 'Line 1 has the same room'],
])('the line %s is refused: %s', (line, cause) => {
  expect(parseLinks(`${LINK.url}\n${line}\n${OTHER_URL}`)).toMatchObject([
    LINK,
    { line: 2, problem: expect.stringContaining(cause) as string },
    { line: 3, secret: OTHER_SECRET },
  ]);
});

test('limits reject other sites and additional rooms, but never a room that is already open', () => {
  const stranger = LINK.url.replace('https://app.test', 'https://app.test@other.test');
  const lines = parseLinks([stranger, THIRD_URL, OTHER_URL].join('\n'));
  const limits = { origins: ['https://app.test'], maxRooms: 1 };
  const problemsOf = (kept: string) =>
    applyLimits(lines, limits, (id) => id === kept).map((line) => ('problem' in line ? line.problem : null));
  const site = expect.stringContaining('--origin') as string;
  const count = expect.stringContaining('--max-rooms') as string;
  expect(problemsOf('none')).toEqual([site, null, count]);
  expect(problemsOf(roomIdOf(OTHER_SECRET))).toEqual([site, count, null]);
});

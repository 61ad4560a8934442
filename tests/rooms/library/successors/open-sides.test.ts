import { expect, it } from 'vitest';
import { OpenSides } from '../../../../src/rooms/library/successors/open-sides.ts';

it('the list of sides keeps an open page’s announcement and prunes those of closed pages', () => {
  const sides = new OpenSides();
  const add = (secret: string, isOpen: () => boolean) =>
    sides.add(secret, { secret, base: null, generation: 1, isSuccessor: false }, isOpen);
  let areBack = false;
  add('open', () => true);
  for (let page = 0; page < 100; page += 1) add(`gone ${page}`, () => areBack);
  areBack = true;
  expect(sides.all.map(({ secret }) => secret)).toEqual(['open', 'gone 99']);
});

import { expect, test } from 'vitest';
import { introducedBy } from '../../../../../src/tab/mesh/topology/announcer.ts';
import { Introductions, type Introduced } from '../../../../../src/tab/mesh/topology/introductions.ts';

const told = (...pages: string[]): Introduced[] =>
  introducedBy({ type: 'pages', pages, members: [], unheard: [] });

test('a page is introduced once by each page that is connected to it', () => {
  const introductions = new Introductions();
  expect(introductions.hear('a', told('x', 'y'))).toEqual(['x', 'y']);
  expect(introductions.hear('a', told('x', 'y', 'z'))).toEqual(['z']);
  expect(introductions.hear('b', told('x'))).toEqual(['x']);
  expect(introductions.introducersOf('x')).toEqual(['a', 'b']);
});

test('a page’s latest peer list replaces its older ones, and is dropped when it disconnects', () => {
  const introductions = new Introductions();
  introductions.hear('a', told('x', 'y'));
  introductions.hear('a', told('y'));
  expect(introductions.introducersOf('x')).toEqual([]);
  introductions.forget('a');
  expect(introductions.introducersOf('y')).toEqual([]);
  expect(introductions.hear('a', told('y'))).toEqual(['y']);
});

test('a page learns which member each other page runs, and which nodes can reach it', () => {
  const introductions = new Introductions();
  const pages = ['x', 'y'];
  introductions.hear('a', introducedBy({ type: 'pages', pages, members: ['mx', null], unheard: ['x'] }));
  introductions.hear('b', introducedBy({ type: 'pages', pages, members: ['mx', 'my'], unheard: [] }));
  expect(['x', 'y', 'z'].map((page) => introductions.memberOf(page))).toEqual(['mx', 'my', null]);
  expect(introductions.hearersOf('mx')).toEqual(['b']);
  expect(introductions.pages()).toEqual(pages);
});

import { expect, test, vi } from 'vitest';
import { RoomVisit } from '../../../../src/rooms/library/successors/room-visit.ts';
import { fakeBrowser, keysOf, OLD } from './support.ts';

const SURVEY = { type: 'survey' } as const;
const GREETER = { greeting: () => Promise.resolve(SURVEY) };

async function visiting(visitor: Partial<typeof GREETER> = {}) {
  const { clock, visits, meshIn } = fakeBrowser();
  const onMessage = vi.fn();
  const visit = new RoomVisit(visits, OLD, { ...visitor, onMessage });
  await clock.pass();
  const mesh = meshIn(OLD);
  mesh.pages.set('page', {});
  return { clock, visits, visit, mesh, onMessage };
}

test('a visit uses the tab’s network options under a throwaway member id', async () => {
  const { mesh, visits } = await visiting();
  const { network } = visits;
  expect(mesh.options).toEqual({
    ...network,
    keys: keysOf(OLD),
    memberId: 'fresh',
    iceServers: [],
    renewer: network.iceServers,
  });
});

test('a visit that is closed while it derives its keys opens no mesh', async () => {
  const { clock, visits, meshes } = fakeBrowser();
  const visit = new RoomVisit(visits, OLD, { onMessage: vi.fn() });
  expect(visit.isConnecting(false)).toBe(true);
  visit.close();
  await clock.pass();
  expect(meshes).toEqual([]);
});

test('a visit waits for the page list only if the server is reachable', async () => {
  const { visit, mesh } = await visiting();
  expect(visit.isConnecting(false)).toBe(false);
  expect(visit.isConnecting(true)).toBe(true);
  mesh.onSignaling({ state: 'connected' });
  expect(visit.isConnecting(true)).toBe(false);
});

test('a visit is connecting while any page is', async () => {
  const { visit, mesh } = await visiting();
  mesh.pages.set('slow', { state: 'connecting' });
  expect(visit.isConnecting(false)).toBe(true);
});

test('a listener awaits a message from every connected page', async () => {
  const { visit, mesh } = await visiting();
  mesh.pages.set('slow', {});
  mesh.onMessage('page', SURVEY);
  expect(visit.awaitsMessage).toBe(true);
  mesh.onMessage('slow', SURVEY);
  expect(visit.awaitsMessage).toBe(false);
});

test.each([
  ['an unknown', 'future'],
  ['a damaged', 'successor'],
])('a visit silently drops %s message', async (_, type) => {
  const { mesh, onMessage } = await visiting();
  expect(mesh.onMessage('page', { type })).toBe(true);
  expect(onMessage).not.toHaveBeenCalled();
});

test.each(['onConnected', 'onGreeted'] as const)(
  'a visit sends its greeting and a goodbye after %s',
  async (event) => {
    const { clock, mesh } = await visiting(GREETER);
    mesh[event]('page');
    await clock.pass();
    expect(mesh.sentTo('page')).toEqual([
      SURVEY,
      { type: 'goodbye', page: 'm', member: 'fresh', lease: null },
    ]);
  },
);

test('a visit disconnects from a page 20 seconds after greeting it', async () => {
  const { clock, mesh } = await visiting(GREETER);
  mesh.onGreeted('page');
  await clock.pass(19_999);
  expect(mesh.connectedPages()).toEqual(['page']);
  await clock.pass(1);
  expect(mesh.connectedPages()).toEqual([]);
});

test('a closed visit drops a pending greeting', async () => {
  const { clock, visit, mesh } = await visiting(GREETER);
  mesh.onGreeted('page');
  visit.close();
  await clock.pass();
  expect(mesh.sentTo('page')).toEqual([]);
});

test('a page counts as present only while the visit is open', async () => {
  const { visit } = await visiting();
  expect(['page', 'absent'].filter((page) => visit.isPresent(page))).toEqual(['page']);
  visit.close();
  expect(visit.isPresent('page')).toBe(false);
});

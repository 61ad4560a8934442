import { expect, it } from 'vitest';
import { Announcer, introducedBy } from '../../../../../src/tab/mesh/topology/announcer.ts';
import { MAX_PAGES, parseControl } from '../../../../../src/tab/mesh/messages/messages.ts';
import { MAX_MEMBERS } from '../../../../../src/core/raft/log-entry.ts';
import { parseToFollower } from '../../../../../src/lab/real/viewers/messages.ts';
import { NO_TRAFFIC } from '../../../../../src/lab/node/traffic.ts';
import { parseLabMessage } from '../../../../../src/lab/real/tabs/messages.ts';
import { systemClock as clock } from '../../../../../src/shared/base/clock.ts';

// What pages say of a cluster with as many members as it can have must fit into their messages.

const idOf = (what: string, position: number): string => `${what}-${position}`.padEnd(22, '-');
const MEMBERS = Array.from({ length: MAX_MEMBERS }, (_, position) => idOf('member', position));

it('a page with too many peers introduces as many as fit into one message', () => {
  const told: string[] = [];
  const pages = Array.from({ length: MAX_PAGES + 9 }, (_, position) => ({
    page: idOf('page', position),
    memberId: idOf('member', position),
    send: (message: object) => told.push(JSON.stringify(message)) > 0,
  }));
  const announcer = new Announcer({ clock, connected: () => pages, hears: () => false });
  announcer.announce(pages[0]?.page);
  announcer.close();
  const parsed = parseControl(told[0] ?? '');
  if (parsed?.kind !== 'own' || parsed.message.type !== 'pages')
    throw new Error('The message does not parse.');
  expect(introducedBy(parsed.message).at(-1)).toEqual({
    page: idOf('page', MAX_PAGES),
    memberId: idOf('member', MAX_PAGES),
    isHeard: false,
  });
});

it('a page reports its links to all other members', () => {
  const traffic = MEMBERS.slice(1).map((peer) => ({ peer, ...NO_TRAFFIC }));
  const paths = Object.fromEntries(MEMBERS.slice(1).map((peer) => [peer, 'server']));
  const report = {
    type: 'report',
    state: 'running',
    traffic,
    test: null,
    device: null,
    sight: 'visible',
    canReload: true,
    paths,
    direct: [],
  };
  expect(parseLabMessage(report)).toEqual(report);
});

it('a classroom scene message can list all members of the largest cluster', () => {
  const names = MEMBERS.map((id, position) => ({ id, name: `N${position}` }));
  const scene = {
    type: 'scene',
    leader: null,
    rules: [],
    live: [],
    entries: [],
    calls: [],
    lesson: null,
    members: names.map((member) => ({ ...member, kind: 'learner', reachable: true })),
    nodes: names.map(({ name }) => ({ name, state: 'running' })),
  };
  expect(parseToFollower(scene)).toEqual(scene);
});

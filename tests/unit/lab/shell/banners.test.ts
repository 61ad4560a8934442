import { describe, expect, it } from 'vitest';
import { bannersOf, marksOf, type Banner } from '../../../../src/lab/shell/banners/banners.ts';
import { statusText } from '../../../../src/lab/texts/shell.ts';
import type { ShownNodeState, PageView } from '../../../../src/lab/model/view.ts';
import { member, readyView } from '../../../ui/fake-controller.ts';

type Status = PageView['status'];

function bannerOf(id: string, phase: PageView['phase'], status: Partial<Status>): Banner | undefined {
  const view = {
    phase,
    phaseDetail: null,
    paused: false,
    isReplaced: false,
    wasDiscarded: false,
    lesson: null,
    test: null,
    signaling: { state: 'connected', url: 'ws://localhost/', detail: null },
    blockedBy: null,
    rules: [],
    offline: { state: 'ready', detail: null, update: null },
    status: { memberId: 'A', members: [], stoppedReason: null, ...status },
  } as unknown as PageView;
  return bannersOf(view).find((banner) => banner.id === id);
}

/** This tab is A. An exclamation mark: the member does not respond. */
const voters = (text: string): Status['members'] =>
  text.split(' ').map((word) => {
    const name = word.charAt(0);
    return { id: name, name, kind: 'voter', reachable: !word.endsWith('!') };
  });

describe('a problem that the diagram shows and can heal', () => {
  const { status } = readyView();
  const states = (...all: ShownNodeState[]): PageView['nodes'] =>
    all.map((state, at) => ({ name: 'ABC'.charAt(at), state }));
  const idsOf = (change: Partial<PageView>): string[] =>
    bannersOf({ ...readyView(), ...change }).map(({ id }) => id);
  const cut = { id: 'mine', kind: 'drop' } as const;

  it.each<[string, Partial<PageView>]>([
    ['a start', { phase: 'starting' }],
    ['a cluster of one', { phase: 'alone' }],
    ['a single voter', { status: { ...status, members: [member('A'), member('B', { kind: 'learner' })] } }],
    ['a paused member', { paused: true }],
    ['a crashed member', { phase: 'crashed' }],
    ['a majority that the user has disconnected', { phase: 'no-quorum', rules: [cut] }],
    [
      'a majority that the user has paused or crashed',
      { phase: 'no-quorum', nodes: states('running', 'paused', 'stopped') },
    ],
    [
      'one crashed member and one closed tab',
      { phase: 'no-quorum', nodes: states('running', 'stopped', 'gone') },
    ],
  ])('has no banner: %s', (_, change) => {
    expect(idsOf(change)).toEqual([]);
  });

  it('has a banner if healing would not bring the majority back', () => {
    const nodes = states('running', 'gone', 'asleep');
    expect(idsOf({ phase: 'no-quorum', nodes, rules: [cut] })).toEqual(['no-quorum']);
  });

  it('has a banner if a lesson in another tab has caused it', () => {
    expect(idsOf({ phase: 'no-quorum', rules: [{ ...cut, id: 'lesson:cut' }] })).toEqual(['no-quorum']);
  });

  it('has a banner in a tab that has no card in the diagram', () => {
    const observing = { ...status, memberId: 'observer', name: null };
    expect(idsOf({ status: observing, paused: true })).toEqual(['paused']);
    expect(idsOf({ status: observing, phase: 'crashed' })).toEqual(['crashed']);
  });
});

describe('an unreachable server', () => {
  const view: PageView = {
    ...readyView(),
    signaling: { state: 'lost', url: 'ws://localhost/', detail: null },
  };

  it('shows an indicator instead of a banner while the cluster works', () => {
    expect(bannersOf(view)).toEqual([]);
    expect(marksOf(view).map(({ id }) => id)).toEqual(['signaling-lost']);
  });

  it('shows a banner in a tab that finds no cluster', () => {
    expect(bannersOf({ ...view, phase: 'joining' }).map(({ id }) => id)).toEqual([
      'joining',
      'signaling-lost',
    ]);
  });
});

describe('the advice for a node that has stopped', () => {
  const adviceFor = (members: string, room?: 'short'): string => {
    const status = { stoppedReason: 'Its log is damaged.', members: voters(members), ...(room && { room }) };
    return bannerOf('stopped', 'stopped', status)?.more ?? '';
  };

  it('is to wipe its storage only if a majority of the voters remains without it', () => {
    expect(adviceFor('A B C')).toContain('wipe its storage to rejoin as a new member');
    for (const members of ['A', 'A B', 'A B C!', 'A B! C!'])
      expect(adviceFor(members)).toContain('wiping its storage may lose data');
  });

  it('is to free up space, never to wipe data, if storage is full', () => {
    expect(adviceFor('A B C', 'short')).toMatch(/^To free space, delete unused keys/);
    expect(adviceFor('A B C', 'short')).not.toContain('wip');
  });
});

describe('a tab beyond the member limit', () => {
  it('reports that it is an observer, not that a voter is missing', () => {
    const view = readyView();
    const status = { ...view.status, role: 'observer', name: null, leader: 'A' } as const;
    const observing: PageView = { ...view, phase: 'ready', status };
    expect(statusText(observing, false)).toBe('Ready: A is the leader, this tab is an observer');
    expect(marksOf(observing).map(({ title }) => title)).toEqual(['This tab is an observer']);
  });
});

describe('the browser’s storage quota', () => {
  it('triggers a banner when it is low or exhausted', () => {
    const titleFor = (room: NonNullable<Status['room']>): string | undefined =>
      bannerOf('space', 'ready', { room })?.title;
    expect(titleFor('ample')).toBeUndefined();
    expect(titleFor('low')).toBe('Low on storage');
    expect(titleFor('short')).toBe('No space left');
  });
});

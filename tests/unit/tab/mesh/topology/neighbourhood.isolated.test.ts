import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Neighbourhood, type Neighbour } from '../../../../../src/tab/mesh/topology/neighbourhood.ts';
import type { KnownMember } from '../../../../../src/tab/mesh/topology/topology.ts';
import { systemClock } from '../../../../../src/shared/base/clock.ts';

const SELF = 'page m';
const MEMBERS: KnownMember[] = Array.from('abcdefghijklm', (id) => {
  return { id, kind: 'abc'.includes(id) ? 'voter' : 'learner', reachable: true };
});

/** The pages that this one tries to reach, and what it tells those that it is connected to. */
let reached: string[] = [];
let told: string[] = [];

class Other implements Neighbour {
  isConnected = false;
  #isReached = false;
  readonly page: string;

  constructor(readonly memberId: string) {
    this.page = `page ${memberId}`;
  }

  reach(): void {
    reached.push(this.memberId);
    this.#isReached = true;
  }

  get isIdle(): boolean {
    return !this.isConnected && !this.#isReached;
  }

  send(message: object): boolean {
    return told.push(`${this.memberId} ${JSON.stringify(message)}`) > 0;
  }

  hangUp(): void {
    this.isConnected = false;
    told.push(`${this.memberId} is hung up`);
  }
}

let others: Other[] = [];
let neighbourhood: Neighbourhood;

beforeEach(() => {
  vi.useFakeTimers();
  reached = [];
  told = [];
  others = MEMBERS.slice(0, -1).map(({ id }) => new Other(id));
  neighbourhood = new Neighbourhood(
    SELF,
    { memberId: 'm', isSmall: false },
    {
      clock: { ...systemClock, now: () => performance.now() },
      remotes: () => others,
      // A page is a stranger until it has greeted.
      memberOf: (page) => others.find((other) => other.page === page && other.isConnected)?.memberId ?? null,
      isAnnounced: () => true,
    },
  );
});
afterEach(() => {
  neighbourhood.close();
  vi.useRealTimers();
});

const connect = (ids: string): void => {
  for (const other of others) if (ids.includes(other.memberId)) other.isConnected = true;
  neighbourhood.review();
};

it('a new page that no voter dials connects to other pages itself', () => {
  for (const other of others) neighbourhood.reach(other);
  expect(reached).toEqual([]);
  vi.advanceTimersByTime(5000);
  expect(reached).toHaveLength(others.length);
});

it('a new page that the voters have dialled does not dial other pages', () => {
  for (const other of others) neighbourhood.reach(other);
  connect('abc');
  neighbourhood.setMembers(MEMBERS);
  vi.advanceTimersByTime(60_000);
  expect(reached).toEqual([]);
});

it('a learner that becomes a voter connects to all pages', () => {
  connect('abc');
  neighbourhood.setMembers(MEMBERS);
  expect(reached).toEqual([]);
  neighbourhood.setMembers(
    MEMBERS.map((member) => (member.id === 'm' ? { ...member, kind: 'voter' } : member)),
  );
  expect(reached.join('')).toBe('defghijkl');
});

it('a connection between two learners closes once neither has needed it for a while', () => {
  connect('abcde');
  neighbourhood.setMembers(MEMBERS);
  expect(told).toEqual(['d {"type":"spare","isSpare":true}', 'e {"type":"spare","isSpare":true}']);
  told = [];
  neighbourhood.onSpare('page d', true);
  vi.advanceTimersByTime(10_000);
  expect(told).toEqual([]);
  vi.advanceTimersByTime(60_000);
  expect(told).toEqual(['d is hung up']);
});

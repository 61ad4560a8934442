import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TraceInvariants } from '../../../src/instruments/check/traces/trace-invariants.ts';
import { countOf, runOf, type TraceEvent } from '../../../src/instruments/trace/events/event.ts';
import { parseTrace } from '../../../src/instruments/trace/events/lines.ts';
import { runCommand } from '../support/command.ts';
import { agreedLeader, expect, openCluster, Tab, test, TestServer } from '../support/fixtures.ts';
import { shareCluster } from '../support/shared-cluster.ts';
import { buildMutants } from '../support/mutant-build.ts';

type Format = 'jsonl' | 'shiviz' | 'text';
type Scope = 'node' | 'cluster';

const exported = (tab: Tab, format: Format, scope: Scope): Promise<string> =>
  tab.page.evaluate(([f, s]) => window.tabraft.trace.export(f, s), [format, scope] as const);

async function eventsOf(tab: Tab, scope: Scope): Promise<TraceEvent[]> {
  const { events, problem } = parseTrace(await exported(tab, 'jsonl', scope));
  expect(problem).toBeNull();
  return events;
}

// Its tabs are opened when a test first asks for them, so the tests that share them come last.
const cluster = shareCluster();

test('a trace survives a reload, and the new run is appended to it', async ({ context, server }) => {
  const tab = await Tab.open(context, server.url);
  await tab.ready();
  await tab.put('key', 'before');
  const before = await eventsOf(tab, 'node');
  await tab.reload();
  await tab.ready();
  await tab.put('key', 'after');
  const events = await eventsOf(tab, 'node');
  expect(events.slice(0, before.length)).toEqual(before);
  const starts = events.filter(({ kind }) => kind === 'start').map(({ seq }) => [runOf(seq), countOf(seq)]);
  expect(starts).toEqual([
    [1, 1],
    [2, 1],
  ]);
});

test('a node without a trace reports that, and still works', async ({ context, server }) => {
  const tab = await Tab.open(context, `${server.url}?trace=off`);
  await tab.ready();
  expect(await tab.put('key', 'value')).toMatchObject({ outcome: 'ok' });
  await expect(exported(tab, 'jsonl', 'node')).rejects.toThrow('This node keeps no trace');
  await expect(tab.page.evaluate(() => window.tabraft.trace.recording())).rejects.toThrow('does not record');
});

/** Who does not lead campaigns, both in one term, and neither hears that the other one is elected. */
async function haveTwoCampaign(tabs: readonly Tab[]): Promise<void> {
  await tabs[0]?.page.evaluate(() => window.tabraft.faults.clear());
  const leader = await agreedLeader(tabs);
  // The others' logs must be as long as the leader's, for it to vote for them.
  const isSettled = async (): Promise<boolean> => {
    const all = await Promise.all(tabs.map((tab) => tab.status()));
    const [first] = all;
    return all.every(
      ({ registers, lastIndex }) => registers.ready.length === 3 && lastIndex === first?.lastIndex,
    );
  };
  await expect.poll(isSettled, { timeout: 60_000 }).toBe(true);
  const others = tabs.filter((tab) => tab !== leader);
  const names = await Promise.all(others.map(async (tab) => (await tab.status()).name ?? ''));
  await leader.page.evaluate(
    async ([from, to]) => {
      await window.tabraft.faults.set({
        id: 'late',
        kind: 'delay',
        messages: ['voteRequest'],
        // As long as a candidate waits for votes at least, with some room: so much later the second one may begin.
        delayMs: [800, 800],
      });
      await window.tabraft.faults.set({ id: 'there', kind: 'drop', from, to });
      await window.tabraft.faults.set({ id: 'back', kind: 'drop', from: to, to: from });
    },
    [names[0] ?? '', names[1] ?? ''] as const,
  );
  await Promise.all(others.map((tab) => tab.page.evaluate(() => window.tabraft.node.campaign())));
}

async function hasTwoLeadersOfOneTerm(tabs: readonly Tab[]): Promise<boolean> {
  const events = (await Promise.all(tabs.map((tab) => eventsOf(tab, 'node')))).flat();
  const led = events.flatMap((event) =>
    event.kind === 'role' && event.role === 'leader' ? [`${event.term} ${event.node}`] : [],
  );
  const terms = [...new Set(led)].map((one) => one.split(' ')[0]);
  return new Set(terms).size < terms.length;
}

test('the monitor finds two leaders in one term if voters forget their votes', async ({
  profile,
  context,
}) => {
  const dist = mkdtempSync(join(tmpdir(), 'tabraft-mutant-'));
  await buildMutants({ raft: 'forgets-vote' }, dist);
  const server = new TestServer(undefined, dist);
  await server.start();
  try {
    const tabs = await openCluster(context, server.url, 3);
    // On a slow machine one of the two may be elected before the other has begun: then they try again.
    await expect(async () => {
      await haveTwoCampaign(tabs);
      await expect.poll(() => hasTwoLeadersOfOneTerm(tabs), { timeout: 4000 }).toBe(true);
    }).toPass({ timeout: 120_000 });
    for (const [at, tab] of tabs.entries())
      writeFileSync(join(profile, `${at}.trace.jsonl`), await exported(tab, 'jsonl', 'node'));
    const { status, out } = await runCommand('monitor', [
      '--log-dir',
      profile,
      '--output',
      join(profile, 'merged.txt'),
    ]);
    expect(out).toMatch(/election safety .*: VIOLATED\n {2}(\w+) and (\w+) are both leaders in term \d+\n/);
    expect(out).toMatch(/one vote a term .*: VIOLATED\n/);
    expect(status).toBe(1);
  } finally {
    await server.stop();
    rmSync(dist, { recursive: true, force: true });
  }
});

test('a cluster’s trace follows a write from the client to all logs, in causal order', async () => {
  const tabs = await cluster.tabs();
  // It leads at first, and then follows.
  const leader = await agreedLeader(tabs);
  const follower = tabs.find((tab) => tab !== leader) ?? leader;
  // So that somebody is elected when there is something that it must have.
  const successor = (await follower.status()).name ?? '';
  await leader.page.evaluate((name) => window.tabraft.raft.transferLeadership(name), successor);
  await agreedLeader(tabs);
  const written = await leader.put('colour', 'teal');
  expect(written).toMatchObject({ outcome: 'ok' });
  const index = written.outcome === 'ok' ? written.index : 0;
  for (const tab of tabs)
    await expect.poll(async () => (await tab.status()).appliedIndex).toBeGreaterThanOrEqual(index);

  const events = await eventsOf(follower, 'cluster');
  const nameOf = async (tab: Tab): Promise<string | null> => (await tab.status()).name;
  const place = (name: string | null, holds: (event: TraceEvent) => boolean): number => {
    const at = events.findIndex((event) => event.name === name && holds(event));
    expect(at).toBeGreaterThanOrEqual(0);
    return at;
  };
  const asked = await nameOf(leader);
  const first = await nameOf(follower);
  const holdsEntry = (event: TraceEvent): boolean =>
    event.kind === 'append' && event.first <= index && index < event.first + event.terms.length;
  const third =
    (await Promise.all(tabs.map(nameOf))).find((name) => name !== asked && name !== first) ?? null;
  const appended = (name: string | null): number => place(name, holdsEntry);
  const committed = (name: string | null): number =>
    place(name, (event) => event.kind === 'commit' && event.to >= index);
  const expectOrder = (...order: number[]): void => expect(order).toEqual([...order].sort((a, b) => a - b));
  // The caller's node may commit before the leader, by an offer (docs/decisions/consensus.md). Either commit needs two logs.
  expectOrder(
    place(asked, (event) => event.kind === 'invoke' && event.keys.includes('colour')),
    appended(first),
    Math.min(appended(asked), appended(third)),
    Math.min(committed(first), committed(asked)),
    place(asked, (event) => event.kind === 'result' && event.keys.includes('colour')),
  );
  for (const name of [asked, third]) expectOrder(appended(first), appended(name), committed(name));
  // The third node gets no offer.
  expectOrder(committed(first), committed(third));

  const invariants = new TraceInvariants();
  for (const event of events) invariants.feed(event);
  for (const { invariant, verdict } of invariants.verdicts())
    expect([invariant, verdict]).toEqual([invariant, 'holds']);

  const shiviz = await exported(follower, 'shiviz', 'cluster');
  const hosts = [...shiviz.matchAll(/(?<event>.*)\n(?<host>\S*) (?<clock>{.*})/g)].map(
    ({ groups }) => groups?.['host'],
  );
  expect(new Set(hosts)).toEqual(new Set(await Promise.all(tabs.map(nameOf))));
  expect(await exported(follower, 'text', 'node')).toContain('commits up to');
});

test('replaying a real node’s inputs produces the same effects, and its state can be inspected', async () => {
  const tabs = await cluster.tabs();
  const leader = await agreedLeader(tabs);
  for (let round = 0; round < 20; round += 1) await leader.put('round', `${round}`);
  const directory = mkdtempSync(join(tmpdir(), 'tabraft-replay-'));
  try {
    const files = tabs.map((_, at) => join(directory, `${at}.recording.jsonl`));
    for (const [at, tab] of tabs.entries())
      writeFileSync(files[at] ?? '', await tab.page.evaluate(() => window.tabraft.trace.recording()));
    const replayed = await runCommand('replay', files);
    const same = /: \d+ steps, \d+ inputs, \d+ effects: the same as recorded$/gm;
    expect(replayed.out.match(same)).toHaveLength(3);
    expect(replayed.status).toBe(0);
    const early = await runCommand('replay', [files[0] ?? '', '--until', '3']);
    expect(early.out).toMatch(/\n {2}log, the last \d+ of \d+ entries:\n/);
  } finally {
    rmSync(directory, { recursive: true });
  }
});

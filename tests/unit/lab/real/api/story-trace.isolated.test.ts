import { afterEach, describe, expect, it, vi } from 'vitest';
import { storyOf } from '../../../../../src/instruments/trace/story/story.ts';
import { storyOfTries } from '../../../../../src/instruments/trace/story/tried-story.ts';
import { createTrace } from '../../../../../src/lab/real/api/create-api.ts';
import { storyEvents } from '../../../../../src/lab/real/api/story-trace.ts';
import type { TraceDeps } from '../../../../../src/lab/real/api/trace-reader.ts';
import { BEGIN, pageAt, StoredNode } from './stored-traces.ts';

const WRITE = { from: BEGIN + 20_000, to: BEGIN + 21_000 };
const DIGEST = 7;

/**
 * The leader B replicates `perSecond` writes a second to A, before and after one that takes three seconds to commit.
 * B's clock is an hour ahead.
 */
function cluster(perSecond: number) {
  const a = new StoredNode('A', 0);
  const b = new StoredNode('B', 3_600_000);
  let index = 0;
  const append = (node: StoredNode, at: number, digest: number) =>
    node.record(at, { kind: 'append', first: index, prevTerm: 1, terms: [1], digests: [digest] });
  const replicate = (at: number, digest: number): void => {
    b.send(at, a);
    append(a, at + 1, digest);
    a.send(at + 1, b);
    b.record(at + 2, { kind: 'commit', from: index - 1, to: index, term: 1 });
  };
  const load = (from: number, to: number): void => {
    for (let at = from; at < to; at += 1000 / perSecond) {
      index += 1;
      append(b, at, 1000 + index);
      replicate(at, 1000 + index);
    }
  };
  load(0, 5000);
  b.record(5000, { kind: 'faults', rules: ['slow'], own: ['slow'] });
  load(5000, 19_900);
  index += 1;
  const entry = index;
  append(b, 20_001, DIGEST);
  b.record(22_900, { kind: 'faults', rules: [], own: [] });
  replicate(23_000, DIGEST);
  load(24_000, 40_000);
  const telling = {
    nameOf: (id: string) => (id === a.id ? 'A' : 'B'),
    clock: (time: number) => `${Math.round(time - BEGIN)} ms`,
  };
  const sentences = [
    'The fault “slow” affected its messages until 22900 ms.',
    `B stored it as entry ${entry}, and so did A.`,
    'It was eventually committed at 23002 ms.',
  ];
  const tell = async (deps: TraceDeps, digest: number | null = null) => {
    const events = await storyEvents(deps, { ...WRITE, digest });
    const story =
      digest === null
        ? storyOf(events, { node: a.id, key: 'k', ...WRITE, leader: b.id, term: 1 }, telling)
        : storyOfTries(events, { key: 'k', digest, tries: [{ node: a.id, ...WRITE }] }, telling);
    return story.sentences.slice(-3);
  };
  return { nodes: [a, b] as const, sentences, tell };
}

afterEach(() => vi.useRealTimers());

describe.each([
  ['a write of the user', null],
  ['a write of a test', DIGEST],
])('the explanation of %s', (_, digest) => {
  const busy = cluster(100);

  it('fetches little more at twenty times the load', async () => {
    const fetchedBy = async ({ nodes, sentences, tell }: typeof busy): Promise<number> => {
      const { deps, fetched } = pageAt(nodes);
      expect(await tell(deps, digest)).toEqual(sentences);
      return fetched.characters;
    };
    expect(await fetchedBy(busy)).toBeLessThan(1.5 * (await fetchedBy(cluster(5))));
  });

  it('is the same, and as small, after a reload has emptied the timeline', async () => {
    const { deps, fetched } = pageAt(busy.nodes);
    const firstAfter: TraceDeps['firstAfter'] = (member) => deps.firstAfter(member, BEGIN + 39_000);
    expect(await busy.tell({ ...deps, lastBefore: () => null, firstAfter }, digest)).toEqual(busy.sentences);
    expect(fetched.characters).toBeLessThan(100_000);
  });

  it('is the same with a tab of 2.0.0, which sends every event', async () => {
    const { nodes, sentences, tell } = cluster(5);
    expect(await tell(pageAt(nodes, true).deps, digest)).toEqual(sentences);
  });
});

it('the explanation of a brief write without an entry has all events of that time', async () => {
  const { deps } = pageAt(cluster(100).nodes);
  const brief = { from: BEGIN + 10_000, to: BEGIN + 10_005 };
  const events = await storyEvents(deps, { ...brief, digest: 8 });
  expect(events.filter(({ time }) => time >= brief.from && time <= brief.to)).toHaveLength(7);
});

it('an explanation asks a silent tab once, and warns that its trace is missing', async () => {
  const [a, b] = cluster(5).nodes;
  const { deps, warnings } = pageAt([b, a]);
  const call = vi.fn<TraceDeps['call']>().mockResolvedValue({ kind: 'silent', reason: 'It is frozen.' });
  const events = await storyEvents({ ...deps, call }, { ...WRITE, digest: null });
  expect(events).toContainEqual(expect.objectContaining({ node: b.id, digests: [DIGEST] }));
  expect(call).toHaveBeenCalledOnce();
  expect(warnings).toEqual(['A’s trace is missing from the explanation: It is frozen.']);
});

it('an explanation fails at its deadline, and then asks for no more pages', async () => {
  const { deps, warnings } = pageAt(cluster(5).nodes);
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const call = vi.fn<TraceDeps['call']>(async (_member, _method, [after]) => {
    await new Promise((resolve) => setTimeout(resolve, 9000));
    return { kind: 'answered', answer: { lines: '', next: (after as number) + 1 } };
  });
  const outcome = storyEvents({ ...deps, call }, { ...WRITE, digest: null }).catch(String);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(await outcome).toBe('Error: The tabs did not send their traces within 30 seconds.');
  expect(call).toHaveBeenCalledTimes(4);
  expect(warnings).toEqual([]);
});

describe('the export of a cluster', () => {
  const { nodes } = cluster(50);

  it('is the same from stored blocks as from the lines of 2.0.0, with a fraction of the traffic', async () => {
    const current = pageAt(nodes);
    const old = pageAt(nodes, true);
    const text = await createTrace(current.deps).export('jsonl', 'cluster');
    expect(text.split('\n')).toHaveLength(nodes[0].seen.length + nodes[1].seen.length + 1);
    expect(text === (await createTrace(old.deps).export('jsonl', 'cluster'))).toBe(true);
    expect(current.fetched.characters).toBeLessThan(old.fetched.characters / 5);
    expect(current.fetched.requests).toBeLessThan(old.fetched.requests / 10);
  });

  it('omits a tab whose blocks are malformed, and says so', async () => {
    const { deps, warnings } = pageAt(nodes);
    const answer = { blocks: ['BQ=='], next: null };
    const trace = createTrace({ ...deps, call: () => Promise.resolve({ kind: 'answered', answer }) });
    expect((await trace.export('jsonl', 'cluster')).split('\n')).toHaveLength(nodes[0].seen.length + 1);
    expect(warnings).toEqual([expect.stringContaining('B’s trace is missing from the export')]);
  });
});

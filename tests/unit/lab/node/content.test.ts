import { describe, expect, it } from 'vitest';
import { RESERVED } from '../../../../src/core/kv/reserved.ts';
import { contentOf, type ContentAnswer } from '../../../../src/lab/node/restored.ts';
import type { KnownContent, LogPosition } from '../../../../src/lab/node/contract.ts';
import type { Act } from '../../../../src/sim/steered/script.ts';
import { SteeredRun } from '../../../../src/sim/steered/steered-run.ts';
import { HEAL, isolate, Played, SETTLE_MS, write } from './played.ts';

function ask(played: Played, name: string, known: Partial<KnownContent> = {}): ContentAnswer {
  const { raft, values } = played.node(name);
  return contentOf(raft, values, { logEnd: null, lastWrite: null, ...known });
}

function endOf(played: Played, name: string): LogPosition {
  const { log } = played.node(name).raft;
  return { index: log.lastIndex, term: log.lastTerm };
}

const writes = (count: number, key = 'x'): Act[] =>
  Array.from({ length: count }, (_, at) => write(key, String(at)));

describe('the log entries in a node’s report', () => {
  it('start after the last entry that the page has seen', async () => {
    const played = await Played.start();
    const logEnd = endOf(played, 'B');
    expect(ask(played, 'B', { logEnd }).content.entries).toEqual([]);
    await played.play(write('x', '1'), SETTLE_MS);
    expect(ask(played, 'B', { logEnd }).content.entries).toEqual([
      { ...endOf(played, 'B'), kind: 'transaction', data: [{ op: 'SET', key: 'x', val: '1' }] },
    ]);
  });

  it('are limited to 64, or to the last 16 if the log has grown by more than 64', async () => {
    const played = await Played.start();
    const logEnd = endOf(played, 'A');
    await played.play(...writes(64), SETTLE_MS);
    expect(ask(played, 'A', { logEnd }).content.entries).toHaveLength(64);
    await played.play(write('x', 'last'), SETTLE_MS);
    const { entries } = ask(played, 'A', { logEnd }).content;
    expect(entries).toHaveLength(16);
    expect(entries.at(-1)).toMatchObject(endOf(played, 'A'));
    expect(ask(played, 'A').content.entries).toHaveLength(64);
  });

  it('include entries that overwrote ones the page has seen', async () => {
    const played = await Played.start();
    await played.play(isolate('A'), ...writes(3), SETTLE_MS);
    const logEnd = endOf(played, 'A');
    await played.play(['campaign', 'B'], SETTLE_MS, write('y', '2', 'B'), HEAL, 2 * SETTLE_MS);
    expect(endOf(played, 'A').index).toBeLessThan(logEnd.index);
    expect(ask(played, 'A', { logEnd }).content.entries).toEqual(ask(played, 'B').content.entries);
  });
});

describe('the key and value in a node’s report', () => {
  it('remain the user’s while a consistency test writes', async () => {
    const played = await Played.start();
    await played.play(write('x', '1'), write('test-4f9k2a-single', '2'), SETTLE_MS);
    expect(ask(played, 'A').copy).toEqual({ key: 'x', value: '1' });
  });

  it('are absent until a user has written', async () => {
    const played = await Played.start();
    await played.play(write(`${RESERVED}door`, '1'), SETTLE_MS);
    expect(played.node('A').values.get(`${RESERVED}door`)).toBe('1');
    expect(ask(played, 'A')).toMatchObject({ copy: undefined, content: { lastWrite: null } });
  });

  it.each([
    ['an ephemeral key', { op: 'OWN', key: 'mine', val: '1', owner: 1 }, 'mine'],
    ['no condition', { op: 'ASSERT', key: 'other', val: null }, 'x'],
  ] as const)('are taken from %s in the log', async (_, instruction, key) => {
    const played = await Played.start();
    await played.play(
      write('x', '1'),
      SETTLE_MS,
      isolate('A'),
      ['write', 'A', [instruction], 60_000] as Act,
      SETTLE_MS,
    );
    expect(ask(played, 'A').copy?.key).toBe(key);
  });

  it('reflect the applied state, not uncommitted entries', async () => {
    const played = await Played.start();
    await played.play(write('x', '1'), SETTLE_MS, isolate('A'), write('x', '2'), SETTLE_MS);
    expect(ask(played, 'A')).toMatchObject({
      copy: { key: 'x', value: '1' },
      content: { lastWrite: { ...endOf(played, 'A'), key: 'x' } },
    });
  });

  it('come from the last write known to the page or the node, whichever is newer', async () => {
    const played = await Played.start();
    await played.play(write('x', '1'), SETTLE_MS, isolate('C'), write('y', '2'), SETTLE_MS);
    const older = ask(played, 'C').content.lastWrite;
    const newer = ask(played, 'A').content.lastWrite;
    expect(ask(played, 'A', { lastWrite: older }).copy).toEqual({ key: 'y', value: '2' });
    expect(ask(played, 'C', { lastWrite: newer }).copy).toEqual({ key: 'y', value: null });
  });

  it('include a long key in full, but are omitted if the key is too long to send', async () => {
    const played = await Played.start();
    const key = 'k'.repeat(256);
    await played.play(write(key.slice(-32), 'other'), write(key, '1'), SETTLE_MS);
    expect(ask(played, 'A').copy).toEqual({ key, value: '1' });
    await played.play(write(`${key}k`, '2'), SETTLE_MS);
    expect(ask(played, 'A')).toMatchObject({ copy: undefined, content: { lastWrite: { key: null } } });
  });

  it.each([
    ['v'.repeat(32), 'v'.repeat(32)],
    ['v'.repeat(33), `${'v'.repeat(32)}…`],
    [`${'v'.repeat(31)}🙂`, `${'v'.repeat(31)}…`],
  ])('show the value %s as %s', async (value, shown) => {
    const played = await Played.start();
    await played.play(write('x', value), SETTLE_MS);
    expect(ask(played, 'A').copy).toEqual({ key: 'x', value: shown });
  });

  it('are present even if the write’s entry is too long to decode', async () => {
    const played = await Played.start();
    await played.play(write('x', '1'), write('large', 'v'.repeat(20_000)), SETTLE_MS);
    expect(ask(played, 'A').copy?.key).toBe('large');
  });

  it('are still present after many internal entries', async () => {
    const played = await Played.start();
    await played.play(write('x', '1'), ...writes(100, `${RESERVED}own`), SETTLE_MS);
    expect(ask(played, 'A').copy).toEqual({ key: 'x', value: '1' });
  });

  it('are still present after a restart from a snapshot that replaced the entry', async () => {
    // The snapshots of a plain run have no history.
    const played = new Played(
      new SteeredRun({ kind: 'free', seed: 1, nodes: 3, load: 'none', mutant: null }),
    );
    await played.play(10 * SETTLE_MS, write('x', '1'), SETTLE_MS);
    const written = endOf(played, 'B');
    await played.play(['snapshot', 'B'], SETTLE_MS, ['restart', 'B'], SETTLE_MS);
    played.node('B').raft.log.reset(written);
    expect(ask(played, 'B')).toEqual({
      copy: { key: 'x', value: '1' },
      content: { entries: [], lastWrite: { ...written, key: 'x' } },
    });
  });
});

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { raftImage, raftOf } from '../../src/core/raft/image.ts';
import { RULES } from '../../src/core/raft/rules.ts';
import { fromJson, toJson } from '../../src/instruments/trace/recording/plain.ts';
import { RECORDING_VERSION } from '../../src/instruments/trace/recording/recording.ts';
import {
  parseRecording,
  Replay,
  type ParsedRecording,
} from '../../src/instruments/trace/recording/replay.ts';

/** What nodes of real clusters were fed. Whatever is dropped into this folder is a test from then on. */
const FILES = readdirSync(import.meta.dirname).filter((file) => file.endsWith('.recording.jsonl'));

function read(file: string): ParsedRecording {
  const parsed = parseRecording(readFileSync(join(import.meta.dirname, file), 'utf8'));
  if (!parsed.ok) throw new Error(`${file}:${parsed.line}: ${parsed.reason}`);
  return parsed.recording;
}

it.each(FILES)('replaying %s produces the same effects', (file) => {
  const replay = new Replay(read(file));
  for (let step = replay.next(); step !== null; step = replay.next())
    expect([step.number, step.isSame]).toEqual([step.number, true]);
  expect(replay.total).toBeGreaterThan(100);
});

describe('a recording', () => {
  const [file = ''] = FILES;

  it('resumes from an intermediate state as if it had never stopped', () => {
    const replay = new Replay(read(file));
    for (let step = 0; step < replay.total / 2; step += 1) replay.next();
    const { raft } = replay.state();
    const again = raftImage(raftOf(fromJson(toJson(raft)) as typeof raft, RULES));
    expect(again).toEqual(raft);
  });

  it('produces different effects after an input that was modified', () => {
    const recording = read(file);
    const at = recording.steps.findIndex(({ core, inputs }) =>
      inputs.some((input) => core === 'raft' && (input as { type: string }).type === 'message'),
    );
    const steps = recording.steps.filter((_, place) => place !== at);
    const replay = new Replay({ ...recording, steps });
    let others = 0;
    for (let step = replay.next(); step !== null; step = replay.next()) if (!step.isSame) others += 1;
    expect(others).toBeGreaterThan(0);
  });

  const lines = (): string[] => readFileSync(join(import.meta.dirname, file), 'utf8').split('\n');
  it.each<[string, number, (all: string[]) => string[]]>([
    ['it ends before it has the states of its cores', 1, () => ['']],
    ['it is not a line of a recording: header, state, step or rest', 1, () => ['nonsense']],
    ['a recording must have one header, on its first line', 1, (all) => all.slice(1)],
    [
      'a recording must have one header, on its first line',
      3,
      (all) => [...all.slice(0, 2), ...all.slice(0, 1)],
    ],
    [
      `only recordings of version ${RECORDING_VERSION} can be replayed here; replay others with the release that made them`,
      1,
      ([head = '']) => [head.replace(`"version":${RECORDING_VERSION}`, '"version":1')],
    ],
    ['it ends before it has the states of its cores', 1, (all) => all.slice(0, 1)],
  ])('is rejected if it is corrupt: %s (line %i)', (reason, line, damage) => {
    expect(parseRecording(damage(lines()).join('\n'))).toEqual({ ok: false, line, reason });
  });
});

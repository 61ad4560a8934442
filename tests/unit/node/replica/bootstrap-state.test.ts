import { describe, expect, it } from 'vitest';
import type { MemberId } from '../../../../src/core/common/ids.ts';
import { KeyValueMachine } from '../../../../src/core/kv/machine.ts';
import { encodeTransaction } from '../../../../src/core/kv/instruction.ts';
import { storedVersion } from '../../../../src/core/raft/cluster-versions.ts';
import type { Payload } from '../../../../src/core/raft/log-entry.ts';
import { configurationInForce, createRaft } from '../../../../src/core/raft/state.ts';
import { encodeEpochCommand } from '../../../../src/core/abd/epochs.ts';
import { encodeEnvelope } from '../../../../src/core/session/envelope.ts';
import { SessionMachine } from '../../../../src/core/session/machine.ts';
import { bootstrapCluster } from '../../../../src/node/replica/options.ts';
import { takeBootstrapState, type BootstrapState } from '../../../../src/node/replica/bootstrap-state.ts';
import { createState } from '../../../../src/node/replica/replica.ts';
import { MemoryStorage } from '../../../../src/node/storage/memory.ts';
import { configuration, CoreCluster, id, logOf, options } from '../../../support/core-cluster.ts';

const SERVERS = { servers: [{ name: 'A' }, { name: 'B' }, { name: 'C' }] };

const put = (key: string, val: string): Uint8Array =>
  encodeEnvelope({ kind: 'plain', command: encodeTransaction([{ op: 'SET', key, val }]) });
const epoch = (command: Parameters<typeof encodeEpochCommand>[0]): Uint8Array =>
  encodeEnvelope({ kind: 'epochs', command: encodeEpochCommand(command) });

/** The seed of B, whose log holds the commands and of which only the first `commitIndex` entries count as committed. */
function seedOf(commands: readonly Uint8Array[], commitIndex: number): BootstrapState {
  return seedOfLog(
    commands.map((command, at) => ({ kind: 'command', command, timeMs: 100 * at })),
    commitIndex,
  );
}

function seedOfLog(payloads: readonly Payload[], commitIndex: number): BootstrapState {
  const [first] = logOf(configuration('AB'));
  if (first === undefined) throw new Error('a log has a first entry');
  const entries = payloads.map((payload, at) => ({ index: at + 2, term: 3, payload }));
  const hardState = { term: 3, votedFor: null, commitIndex };
  const raft = createRaft(options('B'), { hardState, snapshot: null, entries: [first, ...entries] });
  const seed = takeBootstrapState({
    raft,
    ...createState(),
    registers: null,
  });
  if (seed === null) throw new Error('the log is not empty');
  return seed;
}

async function founded(
  seed: BootstrapState,
): Promise<{ storage: MemoryStorage; machine: SessionMachine; values: KeyValueMachine }> {
  const storage = new MemoryStorage();
  await bootstrapCluster(storage, id('N'), SERVERS, seed);
  const { snapshot } = await storage.load();
  const values = new KeyValueMachine();
  const machine = new SessionMachine(values);
  if (snapshot !== null) machine.restore(snapshot.data);
  return { storage, machine, values };
}

describe('a cluster that starts from one tab’s data', () => {
  it('contains everything that the tab stored, including entries not known to be committed', async () => {
    const { values } = await founded(seedOf([put('a', '1'), put('b', '2')], 2));
    expect([...values.entries()]).toEqual([
      ['a', '1'],
      ['b', '2'],
    ]);
  });

  it('has one member, which becomes leader immediately and continues the same log', async () => {
    const { storage } = await founded(seedOf([put('a', '1')], 1));
    const cluster = new CoreCluster();
    const { entries, ...stored } = await storage.load();
    cluster.add('N', { ...stored, entries: [...entries] });
    cluster.tick();
    const raft = cluster.raft('N');
    expect(raft).toMatchObject({ role: 'leader', term: 4, commitIndex: 3 });
    const { members } = configurationInForce(raft).configuration;
    expect(members).toEqual([{ id: id('N'), name: 'A', kind: 'voter' }]);
  });

  it('has the cluster version and the revisions of the tab’s cluster', async () => {
    const command = { kind: 'command' as const, command: put('a', '1'), timeMs: 0 };
    const seed = seedOfLog([{ kind: 'level', level: 2 }, command, command], 3);
    const { storage, values } = await founded(seed);
    expect(storedVersion(await storage.load())).toBe(2);
    expect(values.item('a')).toMatchObject({ value: '1', created: 3, modified: 4, version: 2 });
  });

  it('is written in one batch, so that a crash leaves all of it or nothing', async () => {
    let writes = 0;
    class CountingStorage extends MemoryStorage {
      override async write(batch: Parameters<MemoryStorage['write']>[0]): Promise<void> {
        writes += 1;
        await super.write(batch);
      }
    }
    const storage = new CountingStorage();
    // An earlier run may have ended before it could report that it had founded the cluster.
    for (let run = 0; run < 2; run += 1)
      await bootstrapCluster(storage, id('N'), SERVERS, seedOf([put('a', '1')], 1));
    expect(writes).toBe(1);
  });

  it('keeps the tab’s quorum registers, with that tab as their only replica', async () => {
    const replicas: MemberId[] = [id('A'), id('B')];
    const seed = seedOf([epoch({ kind: 'propose', number: 1, replicas })], 1);
    const register = { key: 'r', tag: { counter: 4, writer: id('A'), operation: 1 }, value: 'held' };
    const { storage, machine } = await founded({ ...seed, registers: [register] });
    expect(machine.epochs.epoch).toEqual({
      number: 2,
      replicas: [id('N')],
      ready: [id('N')],
      previous: null,
    });
    expect(await storage.loadRegisters()).toEqual({ state: { ready: 2, sealed: 1 }, registers: [register] });
  });

  it('cannot start from a tab that has stored nothing', () => {
    const raft = createRaft(options('B'), { hardState: null, snapshot: null, entries: [] });
    expect(takeBootstrapState({ raft, ...createState(), registers: null })).toBeNull();
  });
});

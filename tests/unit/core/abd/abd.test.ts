import { describe, expect, it } from 'vitest';
import {
  decodeEpochCommand,
  encodeEpochCommand,
  EpochMachine,
  nextEpoch,
  type EpochCommand,
} from '../../../../src/core/abd/epochs.ts';
import { compareTags, NO_REGISTERS } from '../../../../src/core/abd/register.ts';
import { DecodeError, Reader, Writer } from '../../../../src/core/common/bytes.ts';
import { id } from '../../../support/core-cluster.ts';
import { RegisterCluster } from '../../../support/register-cluster.ts';

function three(): RegisterCluster {
  const cluster = new RegisterCluster('ABC');
  cluster.epoch(1, 'ABC');
  cluster.settle();
  return cluster;
}

/** Its first three members are replicas, and hold 20 registers. */
function filledCluster(members: string): RegisterCluster {
  const cluster = new RegisterCluster(members);
  cluster.epoch(1, 'ABC');
  cluster.settle();
  for (let key = 0; key < 20; key += 1) {
    cluster.write('A', `value ${key}`, `key ${key}`);
    cluster.settle();
  }
  return cluster;
}

describe('reads and writes', () => {
  it('an operation sends its messages again only after it has waited for a whole period', () => {
    const cluster = three();
    cluster.cut('BC');
    cluster.tick();
    const write = cluster.write('A', 'late');
    cluster.settle();
    cluster.cut('');
    cluster.tick();
    cluster.settle();
    expect(cluster.outcome(write)).toBe('under way');
    cluster.tick();
    cluster.settle();
    expect(cluster.outcome(write)).toBe('ok late');
  });

  it('a write first queries a majority, then stores its value with a higher tag than any it found', () => {
    const cluster = three();
    for (const [name, value] of [
      ['A', '1'],
      ['B', '2'],
      ['C', '3'],
    ] as const) {
      const write = cluster.write(name, value);
      cluster.settle();
      expect(cluster.outcome(write)).toBe(`ok ${value}`);
    }
    expect(['A', 'B', 'C'].map((name) => cluster.holds(name))).toEqual(['3@3', '3@3', '3@3']);
  });

  it('a key that was never written, or was deleted, reads as null', () => {
    const cluster = three();
    const before = cluster.read('B');
    cluster.settle();
    cluster.write('A', '1');
    cluster.settle();
    cluster.write('A', null);
    cluster.settle();
    const after = cluster.read('C');
    cluster.settle();
    expect([cluster.outcome(before), cluster.outcome(after)]).toEqual(['ok null', 'ok null']);
    expect(cluster.holds('C')).toBe('null@2');
  });

  it('a member without a replica reads and writes too', () => {
    const cluster = new RegisterCluster('ABCD');
    cluster.epoch(1, 'ABC');
    cluster.settle();
    const write = cluster.write('D', '1');
    cluster.settle();
    const read = cluster.read('D');
    cluster.settle();
    expect([cluster.outcome(write), cluster.outcome(read), cluster.holds('D')]).toEqual([
      'ok 1',
      'ok 1',
      'nothing',
    ]);
  });

  it('operations succeed if a minority of the replicas is silent, but not if a majority is', () => {
    const cluster = three();
    cluster.cut('C');
    const write = cluster.write('A', '1');
    cluster.settle();
    expect(cluster.outcome(write)).toBe('ok 1');
    cluster.cut('BC');
    const read = cluster.read('A');
    cluster.settle();
    expect(cluster.outcome(read)).toBe('under way');
    cluster.isLost = () => false;
    cluster.tick();
    cluster.tick();
    cluster.settle();
    expect(cluster.outcome(read)).toBe('ok 1');
  });

  it('a read writes a minority’s value back to a majority before returning it', () => {
    const cluster = three();
    cluster.isLost = ({ type, from, to }) => type === 'registerStore' && from !== to;
    cluster.write('A', 'half');
    cluster.settle();
    expect([cluster.holds('A'), cluster.holds('B')]).toEqual(['half@1', 'nothing']);
    cluster.isLost = ({ from, to }) => [from, to].includes(id('C'));
    const read = cluster.read('B');
    cluster.deliver();
    for (const name of 'ABC') cluster.persist(name);
    cluster.deliver();
    expect(cluster.outcome(read)).toBe('under way');
    cluster.settle();
    expect(cluster.outcome(read)).toBe('ok half');
    expect(cluster.holds('B')).toBe('half@1');
  });

  it('a read skips the write-back if a majority already has the value', () => {
    const cluster = three();
    cluster.write('A', '1');
    cluster.settle();
    const stores: string[] = [];
    cluster.isLost = ({ type }) => {
      if (type === 'registerStore') stores.push(type);
      return false;
    };
    const read = cluster.read('B');
    cluster.settle();
    expect([cluster.outcome(read), stores]).toEqual(['ok 1', []]);
  });

  it('replicas keep the later of two writes, in whatever order these arrive', () => {
    const cluster = three();
    cluster.isLost = ({ type }) => type === 'registerStore';
    const first = cluster.write('A', 'a');
    const second = cluster.write('B', 'b');
    cluster.settle();
    cluster.isLost = () => false;
    // Both chose the counter 1; the writer decides.
    cluster.tick('B');
    cluster.tick('B');
    cluster.settle();
    cluster.tick('A');
    cluster.tick('A');
    cluster.settle();
    expect([cluster.outcome(first), cluster.outcome(second)]).toEqual(['ok a', 'ok b']);
    expect(new Set(['A', 'B', 'C'].map((name) => cluster.holds(name)))).toEqual(new Set(['b@1']));
  });

  it('a replica neither acknowledges nor reports a value until it is durable', () => {
    const cluster = three();
    const write = cluster.write('A', '1');
    // Queries and their responses, then the stores; nothing is written to any disk.
    for (let round = 0; round < 6; round += 1) cluster.deliver();
    expect(cluster.outcome(write)).toBe('under way');
    const read = cluster.read('B');
    for (let round = 0; round < 6; round += 1) cluster.deliver();
    expect(cluster.outcome(read)).toBe('under way');
    cluster.settle();
    expect([cluster.outcome(write), cluster.outcome(read)]).toEqual(['ok 1', 'ok 1']);
  });

  it('a response that arrives twice counts once', () => {
    const cluster = three();
    cluster.cut('BC');
    const read = cluster.read('A');
    cluster.deliver();
    const responses = [...cluster.network];
    cluster.network.push(...responses, ...responses);
    cluster.deliver();
    expect(cluster.outcome(read)).toBe('under way');
  });

  it('a timed-out write is failed if no replica was asked to store it, and unknown otherwise', () => {
    const cluster = three();
    cluster.cut('BC');
    const early = cluster.write('A', 'early');
    cluster.settle();
    cluster.input('A', { type: 'expire', request: early });
    cluster.isLost = ({ type, from, to }) => type === 'registerStore' && from !== to;
    const late = cluster.write('A', 'late');
    cluster.settle();
    cluster.input('A', { type: 'expire', request: late });
    cluster.cut('BC');
    const read = cluster.read('A');
    cluster.input('A', { type: 'expire', request: read });
    expect([early, late, read].map((request) => cluster.outcome(request))).toEqual([
      'failed timed-out',
      'unknown timed-out',
      'failed timed-out',
    ]);
  });

  it('in-flight operations are limited in number and freed when they finish', () => {
    const cluster = new RegisterCluster('A', {}, 2);
    const requests = [cluster.read('A'), cluster.read('A'), cluster.read('A')];
    expect(cluster.outcome(requests[2] ?? 0)).toBe('failed overloaded');
    cluster.epoch(1, 'A');
    cluster.settle();
    expect(requests.slice(0, 2).map((request) => cluster.outcome(request))).toEqual(['ok null', 'ok null']);
    expect(cluster.member('A').registers.operationCount).toBe(0);
  });

  it('a writer never reuses a tag after a restart', () => {
    const tags = [1, 2].map((operation) => ({ counter: 1, writer: id('A'), operation }));
    expect(compareTags(tags[0] ?? never(), tags[1] ?? never())).toBeLessThan(0);
    const cluster = three();
    cluster.isLost = ({ type, from, to }) => type === 'registerStore' && from !== to;
    cluster.write('A', 'old');
    cluster.settle();
    cluster.start('A');
    cluster.epoch(1, 'ABC', null, ['A']);
    // A's own disk has it, a majority does not: the query finds nothing.
    cluster.isLost = ({ from, type }) => type === 'registerQueryResponse' && from === id('A');
    const write = cluster.write('A', 'new');
    cluster.settle();
    expect(cluster.outcome(write)).toBe('ok new');
    expect(['A', 'B', 'C'].map((name) => cluster.holds(name))).toEqual(['new@1', 'new@1', 'new@1']);
  });
});

function never(): never {
  throw new Error('two tags');
}

describe('epochs', () => {
  function moved(to: string, members = 'ABCDE'): RegisterCluster {
    const cluster = filledCluster(members);
    cluster.epoch(2, to, 'ABC');
    cluster.settle();
    return cluster;
  }

  it('the first epoch needs no register transfer', () => {
    expect(three().ready.sort()).toEqual(['A1', 'B1', 'C1']);
  });

  it('a new replica fetches all keys, page by page, before it is ready', () => {
    const cluster = moved('CDE');
    expect(cluster.ready.filter((who) => who.endsWith('2')).sort()).toEqual(['C2', 'D2', 'E2']);
    for (let key = 0; key < 20; key += 1) expect(cluster.holds('E', `key ${key}`)).toBe(`value ${key}@1`);
    const read = cluster.read('A', 'key 7');
    cluster.settle();
    expect(cluster.outcome(read)).toBe('ok value 7');
  });

  it('a replica is not ready before a majority has handed over its registers', () => {
    const cluster = new RegisterCluster('ABCD');
    cluster.epoch(1, 'ABC');
    cluster.settle();
    cluster.cut('BC');
    cluster.epoch(2, 'D', 'ABC');
    cluster.settle();
    expect(cluster.ready).not.toContain('D2');
    cluster.cut('C');
    cluster.tick();
    cluster.tick();
    cluster.settle();
    expect(cluster.ready).toContain('D2');
  });

  it('a replica hands over its registers only after it has durably sealed the epoch', () => {
    const cluster = new RegisterCluster('ABCD');
    cluster.epoch(1, 'ABC');
    cluster.settle();
    cluster.epoch(2, 'D', 'ABC');
    cluster.deliver();
    expect(cluster.network.filter(({ type }) => type === 'registerTransferResponse')).toEqual([]);
    cluster.persist('A');
    expect(cluster.member('A').stored.state).toEqual({ ready: 1, sealed: 1 });
    expect(cluster.network).toMatchObject([{ type: 'registerTransferResponse', from: id('A') }]);
  });

  it('one of two replicas takes over all registers even if the other is unreachable', () => {
    const cluster = new RegisterCluster('AB');
    cluster.epoch(1, 'AB');
    cluster.settle();
    const write = cluster.write('B', 'kept');
    cluster.settle();
    expect(cluster.outcome(write)).toBe('ok kept');
    cluster.cut('B');
    cluster.epoch(2, 'A', 'AB', ['A']);
    cluster.settle();
    const read = cluster.read('A');
    cluster.settle();
    expect(cluster.outcome(read)).toBe('ok kept');
    // B has not heard of the new epoch. It can no longer write in the old one.
    cluster.isLost = () => false;
    const late = cluster.write('B', 'late');
    cluster.settle();
    expect(cluster.outcome(late)).toBe('under way');
  });

  it('a replica that has handed over stores nothing more in that epoch, even after a restart', () => {
    const cluster = new RegisterCluster('ABCD');
    cluster.epoch(1, 'ABC');
    cluster.settle();
    cluster.epoch(2, 'D', 'ABC', ['D']);
    cluster.settle();
    for (const name of 'ABC') cluster.start(name);
    cluster.epoch(1, 'ABC', null, ['A', 'B', 'C']);
    const late = cluster.write('A', 'late');
    cluster.settle();
    expect(cluster.outcome(late)).toBe('under way');
    // It learns of the new epoch, and its write goes there.
    cluster.epoch(2, 'D', 'ABC', ['A', 'B', 'C']);
    cluster.settle();
    expect([cluster.outcome(late), cluster.holds('D'), cluster.holds('A')]).toEqual([
      'ok late',
      'late@1',
      'nothing',
    ]);
  });

  it('a write that continues in the next epoch keeps its tag, so it is one write', () => {
    const cluster = new RegisterCluster('ABCD');
    cluster.epoch(1, 'ABC');
    cluster.settle();
    cluster.isLost = ({ type, from, to }) => type === 'registerStore' && from !== to;
    const write = cluster.write('A', 'once');
    cluster.settle();
    cluster.isLost = () => false;
    cluster.epoch(2, 'BCD', 'ABC');
    cluster.settle();
    // Whoever was not ready when it was asked is asked again.
    cluster.tick();
    cluster.tick();
    cluster.settle();
    expect(cluster.outcome(write)).toBe('ok once');
    expect(['B', 'C', 'D'].map((name) => cluster.holds(name))).toEqual(['once@1', 'once@1', 'once@1']);
  });

  it('replicas answer only in their own epoch', () => {
    const cluster = moved('ABC', 'ABCD');
    // D has not heard of epoch 2.
    cluster.start('D');
    cluster.epoch(1, 'ABC', null, ['D']);
    const read = cluster.read('D', 'key 1');
    cluster.settle();
    expect(cluster.outcome(read)).toBe('under way');
    cluster.epoch(2, 'ABC', 'ABC', ['D']);
    cluster.settle();
    expect(cluster.outcome(read)).toBe('ok value 1');
  });

  it('a later transfer includes keys added since the previous transfer', () => {
    const cluster = moved('ABC', 'ABCD');
    const write = cluster.write('A', 'new', 'a new key');
    cluster.settle();
    expect(cluster.outcome(write)).toBe('ok new');
    cluster.epoch(3, 'D', 'ABC');
    cluster.settle();
    expect(cluster.holds('D', 'a new key')).toBe('new@1');
  });

  it('a final page requested before the replica restarted does not complete the transfer', () => {
    const cluster = filledCluster('ABCD');
    const late: RegisterCluster['network'] = [];
    cluster.isLost = (message) => {
      const isLast = message.type === 'registerTransferResponse' && message.isLast;
      if (isLast) late.push(message);
      return isLast;
    };
    cluster.epoch(2, 'D', 'ABC');
    cluster.settle();
    expect(late).toHaveLength(3);
    cluster.start('D', NO_REGISTERS);
    cluster.isLost = () => true;
    cluster.epoch(2, 'D', 'ABC', ['D']);
    cluster.settle();
    cluster.isLost = () => false;
    cluster.network.push(...late);
    cluster.deliver();
    cluster.persist('D');
    expect(cluster.ready).not.toContain('D2');
  });

  it('a page that is lost or arrives twice does no harm', () => {
    const cluster = filledCluster('ABCD');
    let count = 0;
    cluster.isLost = ({ type }) => type === 'registerTransferResponse' && (count += 1) % 3 === 0;
    cluster.epoch(2, 'D', 'ABC');
    for (let round = 0; round < 40; round += 1) {
      cluster.network.push(...cluster.network);
      cluster.tick();
      cluster.settle();
    }
    expect(cluster.ready).toContain('D2');
    for (let key = 0; key < 20; key += 1) expect(cluster.holds('D', `key ${key}`)).toBe(`value ${key}@1`);
  });
});

describe('the replica set in the log', () => {
  const [A, B, C, D] = ['A', 'B', 'C', 'D'].map((name) => id(name));
  const all = (...members: (typeof A)[]): NonNullable<typeof A>[] =>
    members.flatMap((member) => member ?? []);
  const applied = (...commands: EpochCommand[]): EpochMachine => {
    const machine = new EpochMachine();
    for (const command of commands) machine.apply(encodeEpochCommand(command));
    return machine;
  };
  const propose = (number: number, ...replicas: (typeof A)[]): EpochCommand => ({
    kind: 'propose',
    number,
    replicas: all(...replicas),
  });
  const ready = (number: number, member: typeof A): EpochCommand => ({
    kind: 'ready',
    number,
    member: member ?? never(),
  });

  it('a new epoch starts only after a majority of the previous epoch’s replicas is ready', () => {
    const first = propose(1, A, B, C);
    expect(applied(first, propose(2, B, C, D)).epoch.number).toBe(1);
    expect(applied(first, ready(1, A), propose(2, B, C, D)).epoch.number).toBe(1);
    const second = applied(first, ready(1, A), ready(1, B), propose(2, B, C, D)).epoch;
    expect(second).toEqual({ number: 2, replicas: all(B, C, D), ready: [], previous: all(A, B, C) });
  });

  it('repeated and outdated commands change nothing', () => {
    const machine = applied(
      propose(1, A, B, C),
      ready(1, A),
      ready(1, A),
      ready(1, D),
      ready(2, B),
      propose(1, D),
    );
    expect(machine.epoch).toEqual({ number: 1, replicas: all(A, B, C), ready: all(A), previous: null });
  });

  it('a leader proposes the voters as replicas once the epoch is open, unless they are unchanged', () => {
    const open = applied(propose(1, A, B, C), ready(1, A), ready(1, B)).epoch;
    expect(nextEpoch(new EpochMachine().epoch, all(A))).toEqual(propose(1, A));
    expect(nextEpoch(open, all(C, B, A))).toBeNull();
    expect(nextEpoch(open, all(D, B, A))).toEqual(propose(2, A, B, D));
    expect(nextEpoch(applied(propose(1, A, B, C), ready(1, A)).epoch, all(D))).toBeNull();
  });

  it('an epoch opens without a replica that left the cluster before it was ready, if the others can hand over', () => {
    const two = [propose(1, A, B), ready(1, B)];
    expect(nextEpoch(applied(...two).epoch, all(B, A, C))).toBeNull();
    expect(nextEpoch(applied(...two).epoch, all(B, C))).toEqual(ready(1, A));
    expect(nextEpoch(applied(...two, ready(1, A)).epoch, all(B, C))).toEqual(propose(2, B, C));
    expect(nextEpoch(applied(propose(1, A, B)).epoch, all(B, C))).toBeNull();
    const four = [propose(1, A, B, C, D), ready(1, A)];
    expect(nextEpoch(applied(...four).epoch, all(A, B))).toBeNull();
    expect(nextEpoch(applied(...four, ready(1, B)).epoch, all(A, B))).toEqual(ready(1, C));
  });

  it('the replica set is part of the snapshot', () => {
    for (const machine of [
      new EpochMachine(),
      applied(propose(1, A, B, C), ready(1, A)),
      applied(propose(1, A), ready(1, A), propose(2, B, C, D)),
    ]) {
      const writer = new Writer();
      machine.snapshot(writer);
      const restored = applied(propose(1, D));
      restored.restore(new Reader(writer.finish()));
      expect(restored.epoch).toEqual(machine.epoch);
    }
  });

  it('an invalid command is rejected, and changes nothing if it is in the log', () => {
    const commands = [
      new Uint8Array(),
      new Uint8Array([9, 1, 0]),
      encodeEpochCommand(propose(1)),
      encodeEpochCommand(propose(0, A)),
      encodeEpochCommand(propose(1, A, A)),
    ];
    const machine = new EpochMachine();
    for (const command of commands) {
      expect(() => decodeEpochCommand(command)).toThrow(DecodeError);
      machine.apply(command);
    }
    expect(machine.epoch.number).toBe(0);
  });
});

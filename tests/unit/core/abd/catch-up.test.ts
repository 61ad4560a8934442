import { expect, it } from 'vitest';
import { COPY_EPOCHS, type RegisterMessage } from '../../../../src/core/abd/message.ts';
import { Registers } from '../../../../src/core/abd/registers.ts';
import { id } from '../../../support/core-cluster.ts';
import { RegisterCluster } from '../../../support/register-cluster.ts';

const KEYS = Array.from({ length: 12 }, (_, at) => `k${at}`);

const isPage = ({ type }: RegisterMessage): boolean => type === 'registerTransferResponse';
const isCopy = ({ epoch }: RegisterMessage): boolean => epoch > COPY_EPOCHS;

/** A and B wrote several pages in epoch 1. C has joined them in epoch 2, but received nothing, and missed a write. */
function withLateC(): RegisterCluster {
  const cluster = new RegisterCluster('ABCDE');
  cluster.epoch(1, 'AB');
  for (const key of KEYS) {
    cluster.write('A', key, key);
    cluster.settle();
  }
  cluster.isLost = (message) => isPage(message) && message.to === id('C');
  cluster.epoch(2, 'ABC', 'AB');
  cluster.settle();
  cluster.write('A', 'late');
  cluster.settle();
  expect(cluster.member('C').stored.state.ready).toBe(0);
  return cluster;
}

function resend(cluster: RegisterCluster, rounds = 4): void {
  for (let tick = 0; tick < 2 * rounds; tick += 1) {
    cluster.tick();
    cluster.settle();
  }
}

function read(cluster: RegisterCluster, name: string, key = 'x'): string {
  const request = cluster.read(name, key);
  resend(cluster, 1);
  return cluster.outcome(request);
}

function expectAllValues(cluster: RegisterCluster, name: string): void {
  expect(read(cluster, name)).toBe('ok late');
  for (const key of KEYS) expect(cluster.holds(name, key)).toBe(`${key}@1`);
}

it.each([
  ['stays a replica', 'AC', 'C'],
  ['is no longer a replica', 'DE', 'D'],
])('a late replica that %s catches up, and hands over in place of a lost one', (_, replicas, reader) => {
  const cluster = withLateC();
  cluster.cut('B');
  cluster.epoch(3, replicas, 'ABC');
  resend(cluster);
  expectAllValues(cluster, reader);
  expect(cluster.member('C').stored.state.sealed).toBe(2);
});

it('a replica copies from a ready one if the previous epoch is gone, and that seals nothing', () => {
  const cluster = withLateC();
  cluster.isLost = (message) => isPage(message) && message.to === id('E');
  cluster.epoch(3, 'DE', 'ABC');
  cluster.settle();
  cluster.cut('ABC');
  resend(cluster);
  expect(cluster.member('D').stored.state).toEqual({ ready: 3, sealed: 0 });
  expectAllValues(cluster, 'E');
});

it('no member serves a copy for an epoch for which it is not ready', () => {
  const cluster = withLateC();
  // Only A and B have the last write.
  cluster.cut('AB');
  cluster.epoch(3, 'CDE', 'ABC');
  resend(cluster);
  expect(['C', 'D', 'E'].map((name) => cluster.member(name).stored.state.ready)).toEqual([0, 0, 0]);
  expect(read(cluster, 'D')).toBe('under way');
});

it('one ready replica of three is not enough, because the other two may have completed a write', () => {
  const cluster = withLateC();
  cluster.cut('');
  resend(cluster);
  cluster.cut('A');
  cluster.write('B', 'unseen');
  cluster.settle();
  cluster.cut('BC');
  cluster.epoch(3, 'AD', 'ABC', ['A', 'D']);
  resend(cluster);
  expect(read(cluster, 'A')).toBe('under way');
});

it('a source sends no page until its own readiness is durable', () => {
  const cluster = withLateC();
  cluster.cut('');
  cluster.tick('C');
  cluster.tick('C');
  for (let round = 0; round < 30; round += 1) cluster.deliver();
  const request = {
    type: 'registerTransferRequest',
    from: id('D'),
    to: id('C'),
    epoch: COPY_EPOCHS + 2,
  } as const;
  // No key follows this one, so only the readiness can delay the page.
  cluster.input('C', { type: 'message', message: { ...request, after: 'z' } });
  expect(cluster.network).toEqual([]);
  cluster.persist('C');
  expect(cluster.network).toMatchObject([{ to: id('D'), isLast: true }]);
});

it.each(['A', 'C'])(
  'no value is lost if %s crashes at any step of a copy, and old pages arrive again',
  (name) => {
    for (let steps = 0; steps < 14; steps += 1) {
      const cluster = withLateC();
      cluster.cut('B');
      const epoch = (): void => cluster.epoch(3, 'AC', 'ABC');
      epoch();
      cluster.settle();
      cluster.tick();
      cluster.tick();
      const pages: RegisterMessage[] = [];
      for (let step = 0; step < steps; step += 1) {
        for (const each of 'AC') cluster.persist(each);
        pages.push(...cluster.network.filter(isPage));
        cluster.deliver();
      }
      cluster.start(name);
      epoch();
      cluster.tick();
      cluster.tick();
      cluster.network.unshift(...pages.reverse());
      resend(cluster);
      expectAllValues(cluster, 'C');
    }
  },
);

it('a late page of a copy for the previous epoch does not make a replica ready for the current one', () => {
  const cluster = withLateC();
  const pages: RegisterMessage[] = [];
  cluster.isLost = (message) => {
    if (isPage(message) && isCopy(message)) pages.push(message);
    return [message.from, message.to].includes(id('B')) || (isPage(message) && !isCopy(message));
  };
  cluster.epoch(3, 'AC', 'ABC');
  resend(cluster);
  expect(pages.length).toBeGreaterThan(1);
  cluster.network.push(...pages);
  resend(cluster);
  expect(cluster.member('C').stored.state.ready).toBe(2);
});

it('a replica restored from an image continues its copy', () => {
  const cluster = withLateC();
  cluster.isLost = (message) => !isCopy(message);
  cluster.tick('C');
  cluster.tick('C');
  cluster.deliver();
  cluster.deliver();
  const { registers } = cluster.member('C');
  const restored = Registers.restore(registers.options, registers.image());
  const ticks = [{ type: 'tick' }, { type: 'tick' }] as const;
  const effects = registers.step(ticks);
  const requests = effects.flatMap((effect) => (effect.type === 'send' ? [effect.message] : []));
  expect(requests.find(isCopy)).toMatchObject({ to: id('A'), after: 'k10' });
  expect(restored.step(ticks)).toEqual(effects);
});

it('only a late replica asks for a copy, in the epoch that traces show, and it is not idle meanwhile', () => {
  const cluster = withLateC();
  cluster.epoch(3, 'AB', 'ABC');
  cluster.settle();
  cluster.tick();
  cluster.tick();
  const requests = cluster.network.filter(isCopy);
  expect(requests).toMatchObject([1, 2].map(() => ({ from: id('C'), epoch: 1_000_000_002 })));
  expect(cluster.member('C').registers.isIdle).toBe(false);
  cluster.cut('');
  resend(cluster);
  expect(cluster.member('C').registers.isIdle).toBe(true);
});

it('a handover continues after a copy for the previous epoch', () => {
  const cluster = withLateC();
  // Only C is a replica of epoch 3, so no member can serve a copy for it.
  cluster.isLost = (message) => message.to === id('B') || (isPage(message) && !isCopy(message));
  cluster.epoch(3, 'C', 'ABC');
  resend(cluster);
  expect(cluster.member('C').stored.state.ready).toBe(2);
  cluster.cut('B');
  resend(cluster);
  expectAllValues(cluster, 'C');
});

it('a replica that has caught up stops asking for a handover', () => {
  const cluster = withLateC();
  cluster.isLost = (message) => isPage(message) && !isCopy(message);
  resend(cluster);
  expect(cluster.member('C').stored.state.ready).toBe(2);
  cluster.tick('C');
  cluster.tick('C');
  expect(cluster.network).toEqual([]);
});

import { expect, it } from 'vitest';
import { Outbox } from '../../../../src/node/driver/outbox.ts';

/** Each message is the number of the write that it awaits. */
function rig(): { outbox: Outbox<number>; sent: number[] } {
  const sent: number[] = [];
  const outbox = new Outbox<number>((message) => sent.push(message));
  for (const awaits of [2, 1, 0, 3]) outbox.send(awaits, awaits);
  return { outbox, sent };
}

it('a message is sent once, when its write is durable', () => {
  const { outbox, sent } = rig();
  expect(sent).toEqual([0]);
  outbox.onDurable(2);
  outbox.send(2, 2);
  expect(sent).toEqual([0, 2, 1, 2]);
  outbox.onDurable(3);
  expect(sent).toEqual([0, 2, 1, 2, 3]);
});

it('a paused outbox releases its messages only when it is resumed', () => {
  const { outbox, sent } = rig();
  outbox.setPaused(true);
  outbox.onDurable(1);
  outbox.setPaused(true);
  expect(sent).toEqual([0]);
  outbox.setPaused(false);
  expect(sent).toEqual([0, 1]);
});

it('a cleared outbox sends nothing', () => {
  const { outbox, sent } = rig();
  outbox.clear();
  outbox.onDurable(3);
  expect(sent).toEqual([0]);
});

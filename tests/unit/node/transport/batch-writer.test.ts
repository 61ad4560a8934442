import { expect, it } from 'vitest';
import { BatchWriter } from '../../../../src/node/transport/batch-writer.ts';

function start() {
  const sent: number[][] = [];
  const batch = new BatchWriter((bytes) => sent.push([...bytes]));
  const add = (byte: number): void => {
    batch.begin().byte(byte);
    batch.end();
  };
  return { sent, batch, add };
}

it('the items of one task are sent together, unless they are flushed', async () => {
  const { sent, batch, add } = start();
  add(1);
  batch.flush();
  add(2);
  add(3);
  expect(sent).toEqual([[1]]);
  await Promise.resolve();
  expect(sent).toEqual([[1], [2, 3]]);
});

it('an item that has not ended is never sent', async () => {
  const { sent, batch, add } = start();
  batch.begin().byte(7);
  batch.flush();
  add(1);
  batch.begin().byte(8);
  add(2);
  batch.begin().byte(9);
  await Promise.resolve();
  expect(sent).toEqual([[1, 2]]);
});

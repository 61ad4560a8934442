import { expect, it } from 'vitest';
import { Topics } from '../../../../src/tab/supervisor/topics.ts';

it('a listener that throws is reported with its topic and its error, and gets the next message', () => {
  const reasons: string[] = [];
  const bodies: number[] = [];
  const topics = new Topics(
    () => null,
    (reason) => reasons.push(reason),
  );
  topics.on('news', (body: number) => {
    if (body === 1) throw new Error('the queue is closed');
    bodies.push(body);
  });

  for (const body of [1, 2]) topics.receive('other', { type: 'topic', topic: 'news', body, lossy: false });
  expect(reasons).toEqual(['the listener of “news” failed on a message of other: the queue is closed']);
  expect(bodies).toEqual([2]);
});

import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { splitVote } from '../../../../src/lab/shell/split-vote.ts';
import { TRANSIENT } from '../../../../src/lab/model/script-rules.ts';
import { FakeController, readyView } from '../../../ui/fake-controller.ts';

describe('a user-triggered split vote', () => {
  let controller: FakeController;
  const rules = (): string[] => controller.view.rules.map(({ id }) => id);

  beforeEach(() => {
    vi.useFakeTimers();
    controller = new FakeController(readyView());
  });
  afterEach(() => {
    vi.useRealTimers();
  });

  it('holds the requests until the slowest candidate has voted for itself', async () => {
    controller.api.node.campaign = (name) =>
      new Promise((resolve) => setTimeout(resolve, name === 'C' ? 2000 : 0));
    void splitVote(controller);
    await vi.advanceTimersByTimeAsync(1999);
    expect(controller.view.rules[0]).toMatchObject({ kind: 'hold' });
    await vi.advanceTimersByTimeAsync(1);
    expect(controller.view.rules).toMatchObject([{ kind: 'drop' }, { kind: 'drop' }]);
  });

  it('keeps the leader isolated until the split vote’s term has ended', async () => {
    const done = splitVote(controller);
    await vi.advanceTimersByTimeAsync(0);
    controller.changeStatus({ term: 4 });
    await vi.advanceTimersByTimeAsync(3000);
    expect(controller.view.rules).toMatchObject([
      { kind: 'drop', from: 'A' },
      { kind: 'drop', to: 'A' },
    ]);
    controller.changeStatus({ term: 5 });
    await done;
    expect(rules()).toEqual([]);
  });

  it('leaves the rules of a second, overlapping split vote in force', async () => {
    void splitVote(controller);
    await vi.advanceTimersByTimeAsync(9000);
    controller.api.node.campaign = () => new Promise(() => undefined);
    void splitVote(controller);
    await vi.advanceTimersByTimeAsync(1000);
    expect(controller.view.rules.map(({ kind }) => kind)).toEqual(['hold', 'drop', 'drop']);
  });

  it('sets only rules that other tabs clear if this one closes', async () => {
    controller.api.node.campaign = () => new Promise(() => undefined);
    void splitVote(controller);
    await vi.advanceTimersByTimeAsync(0);
    expect(rules().map((id) => id.endsWith(TRANSIENT))).toEqual([true, true, true]);
  });

  it('reconnects the leader if the other members do not start another election', async () => {
    await Promise.all([splitVote(controller), vi.advanceTimersByTimeAsync(10_000)]);
    expect(rules()).toEqual([]);
    expect(controller.listenerCount).toBe(0);
  });
});

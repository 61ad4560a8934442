import { expect, it, onTestFinished, vi } from 'vitest';
import { OwnFingerprint } from '../../../../src/rooms/library/successors/own-fingerprint.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

it(
  'the other side of a fork learns of a write that only an undelivered greeting contained',
  inTabs(async (tabs) => {
    const [first, bob] = await tabs.gather('ab');
    await tabs.sleep(1000);
    first.tab.closeWithGoodbye();
    await tabs.until(() => bob.cluster.status.advice === 'start-anew');
    await bob.cluster.startAnew();
    bob.tab.closeWithGoodbye();
    tabs.invitation = first.cluster.invitation;
    const ada = await tabs.open(tabs.openTab(first.tab.browser));
    await ada.cluster.put('seat', 'Ada');

    // A visit greets a page twice. One greeting is computed only after the write, when Ada has already disconnected.
    let hasWritten = false;
    const take = vi.spyOn(OwnFingerprint.prototype, 'take');
    onTestFinished(() => take.mockRestore());
    take.mockImplementationOnce(async function (this: OwnFingerprint) {
      await tabs.until(() => hasWritten);
      const fingerprint = await this.take();
      void this.refresh(); // The next poll happens to be due.
      return fingerprint;
    });
    tabs.invitation = bob.cluster.invitation;
    const { cluster } = await tabs.open(tabs.openTab(bob.tab.browser));
    await tabs.until(() => cluster.status.advice === 'join-other-side');
    await cluster.put('seat', 'Bob');
    hasWritten = true;
    await tabs.sleep(60_000);
    expect([ada.cluster.status.advice, cluster.status.advice]).toEqual(['join-other-side', 'wait']);
  }),
);

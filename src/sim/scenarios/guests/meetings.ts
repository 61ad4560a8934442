/** Faults that hit at the moment when a call is most exposed. A fault at a random time would seldom meet it. */

import type { MEETING_FAULT_KINDS } from '../../common/schedule.ts';
import type { Inject } from '../tabs/nemesis.ts';
import type { GuestClient } from './guest-client.ts';
import type { InvitingMember } from './inviting-member.ts';

/** A caller repeats its request each second. */
const RESEND_MS = [1000, 2200] as const;

export function meetingsOf(
  hosts: readonly InvitingMember[],
  clients: readonly GuestClient[],
): Record<(typeof MEETING_FAULT_KINDS)[number], Inject> {
  const callEverywhere = (): void => {
    for (const client of clients) client.callNow();
  };
  return {
    // A device falls asleep while requests or their responses are on their way.
    'sleep-in-call': ({ tab: { browser } }, _, { network: { time, options } }) => {
      callEverywhere();
      time.after(time.draw([0, Math.min(4 * options.networkMs[1], 400)]), () => browser.sleep());
      return () => browser.wake();
    },
    // The members' messages are lost, so the calls are sent again. The executor closes just as the copies get through.
    'takeover-in-resend': (_, { strength }, { gathering, network: { time } }) => {
      gathering.messageDelays = () => [];
      callEverywhere();
      time.after(time.draw(RESEND_MS), () => {
        gathering.messageDelays = () => [0, time.draw([0, 1000])];
        const executor = hosts.find(({ app }) => app?.cluster.status.role === 'leader');
        time.after(time.draw([0, 1000]), () => {
          gathering.messageDelays = () => [0];
          executor?.reload(time.draw([0, 2000]), strength < 0.5);
        });
      });
      return null;
    },
  };
}

/** Faults that hit when a call is most vulnerable. Randomly timed faults would rarely do so. */

import type { HOST_STALL_KIND, MEETING_FAULT_KINDS } from '../../../../src/sim/common/fault-kinds.ts';
import { INJECT, type Inject } from '../tabs/nemesis.ts';
import { INJECT_ON_TIMING } from '../tabs/timing-faults.ts';

/** Long enough for one or two retries, because a caller resends its request every second. */
const RESEND_MS = [1000, 2200] as const;

export const INJECT_IN_CALLS: Record<(typeof MEETING_FAULT_KINDS)[number] | typeof HOST_STALL_KIND, Inject> =
  {
    // A member's device or only its page stalls. Its guests' calls pile up there, and they make newer ones elsewhere.
    'host-stall': (member, fault, stage) => {
      const resume = (fault.strength < 0.5 ? INJECT.sleep : INJECT_ON_TIMING['page-blocked'])(
        member,
        fault,
        stage,
      );
      member.referee.callEverywhere();
      stage.network.time.after(Math.floor(fault.forMs / 2), () => member.referee.callEverywhere());
      return resume;
    },
    // A device falls asleep while requests or their responses are in flight.
    'sleep-in-call': ({ tab: { browser }, referee }, _, { network: { time, options } }) => {
      referee.callEverywhere();
      time.after(time.draw([0, Math.min(4 * options.networkMs[1], 400)]), () => browser.sleep());
      return () => browser.wake();
    },
    // The members' messages are lost, so the calls are sent again. The executor closes just as the copies get through.
    'takeover-in-resend': (member, fault, stage) => {
      const {
        gathering,
        network: { time },
      } = stage;
      gathering.messageDelays = () => [];
      member.referee.callEverywhere();
      time.after(time.draw(RESEND_MS), () => {
        gathering.messageDelays = () => [0, time.draw([0, 1000])];
        time.after(time.draw([0, 1000]), () => {
          gathering.messageDelays = () => [0];
          INJECT_ON_TIMING['leader-closes'](member, { ...fault, forMs: time.draw([0, 2000]) }, stage);
        });
      });
      return null;
    },
  };

import type { TIMING_FAULT_KINDS } from '../../../../src/sim/common/fault-kinds.ts';
import type { Inject } from './nemesis.ts';
import type { Person } from './person.ts';

const MAX_LINK_MS = 2500;
/** A call that reads and then writes ends within this many network and disk delays. */
const OVERTAKING_DELAYS = 12;

function isLeader({ app, tab }: Person): boolean {
  return app !== null && (tab.worker?.replica?.raft.leadership ?? null) !== null;
}

/** Faults that reorder events. */
export const INJECT_ON_TIMING: Record<(typeof TIMING_FAULT_KINDS)[number], Inject> = {
  burst: ({ referee }) => {
    referee.callEverywhere();
    return null;
  },
  // The page's latest request reaches its worker only after the calls of all other tabs.
  overtaken: ({ tab, referee }, _, { network: { options, time } }) => {
    tab.stallPorts(OVERTAKING_DELAYS * (options.networkMs[1] + options.diskMs[1]), () => true);
    time.after(0, () => referee.callEverywhere());
    return null;
  },
  // Stalls watch events, so that views fall far behind reads. It usually affects all pages except the leader's.
  'watches-stalled': (user, { forMs, pick }, { users }) => {
    for (const { tab } of pick % 4 === 0 ? [user] : users.filter((each) => !isLeader(each)))
      tab.stallPorts(forMs, (_, message) => 'changes' in Object(message));
    return null;
  },
  'ports-stalled': ({ tab }, { forMs, pick }) => {
    tab.stallPorts(forMs, (port) => (port + pick) % 3 === 0);
    return null;
  },
  // Simulates a long task or a modal dialog. The worker keeps running.
  'page-blocked': ({ tab: { page } }) => {
    if (page.isFrozen) return null;
    page.freeze();
    return () => page.thaw();
  },
  // Only the browser's link to one other browser is slow, or only its link to the server.
  'slow-link': ({ tab: { browser } }, { pick, strength }, { users }) => {
    const others = users.map(({ tab }) => tab.browser).filter((other) => other !== browser);
    const end = others[pick % (others.length + 1)] ?? 'server';
    browser.linkDelaysMs.set(end, Math.ceil(MAX_LINK_MS * strength ** 2));
    return () => browser.linkDelaysMs.delete(end);
  },
  'socket-cut': ({ tab }, _, { network }) => {
    network.links.reset(tab.page, 'server');
    return null;
  },
  // Reloads the leader's tab, whose page also provides cluster time and executes the actions.
  'leader-closes': (user, { forMs, strength }, { users }) => {
    const leader = users.find(isLeader);
    (leader ?? user).reload(forMs, strength < 0.7);
    return null;
  },
};

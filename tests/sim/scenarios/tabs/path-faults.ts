import type { ScheduledFault, PATH_FAULT_KINDS } from '../../../../src/sim/common/fault-kinds.ts';
import type { Inject, FaultTargets } from './nemesis.ts';
import type { Person } from './person.ts';

/** How often `circuit-closed` cuts the sockets of its tab. */
const CLOSING_MS = [300, 3000] as const;
const MAX_RESTART_MS = 3000;

/** Blocks the direct paths of the user's browser: to all others, or to one. Returns the function that restores them. */
function block(
  { tab: { browser } }: Person,
  { pick, strength }: ScheduledFault,
  { network, users }: FaultTargets,
): () => void {
  const others = users.filter(({ tab }) => tab.browser !== browser);
  const other = strength < 0.5 ? undefined : others[pick % others.length];
  return network.links.paths.blockDirect(browser, other?.tab.browser);
}

/** Like `block`, but the pages notice immediately, and messages in flight are lost. */
function breakDirect(user: Person, fault: ScheduledFault, stage: FaultTargets): () => void {
  stage.network.links.reset(user.tab.page, 'direct');
  return block(user, fault, stage);
}

export const INJECT_ON_PATHS: Record<(typeof PATH_FAULT_KINDS)[number], Inject> = {
  'direct-blocked': block,
  'direct-broken': breakDirect,
  // Breaks the direct paths permanently, so that the rest of the run must use the relay.
  'direct-lost': (user, fault, stage) => {
    breakDirect(user, fault, stage);
    return null;
  },
  'circuit-closed': (user, fault, stage) => {
    const { links, time } = stage.network;
    const endsAt = time.now + fault.forMs;
    const close = (): void => {
      if (time.now >= endsAt) return;
      links.reset(user.tab.page, 'server');
      time.after(time.draw(CLOSING_MS), close);
    };
    close();
    return breakDirect(user, fault, stage);
  },
  // The server goes down once the tabs depend on it.
  'server-down': (user, fault, stage) => {
    const { links, time } = stage.network;
    const restore = breakDirect(user, fault, stage);
    time.after(Math.floor(fault.forMs / 2), () => (links.paths.isServerDown = true));
    return () => {
      links.paths.isServerDown = false;
      restore();
    };
  },
  // Delays ICE, so that WebRTC replaces circuits that are in use, or times out just before it would connect.
  'direct-late': ({ tab: { browser, page } }, { strength }, { network: { links } }) => {
    browser.iceDelayMs = Math.round(16_000 * strength ** 3);
    links.reset(page, 'direct');
    return () => (browser.iceDelayMs = 0);
  },
  // The server announces its shutdown, and a new one starts soon.
  'server-restart': (user, fault, stage) => {
    const { links, time } = stage.network;
    time.after(Math.floor(fault.forMs / 2), () => {
      links.server.shutDown();
      links.paths.isServerDown = true;
      time.after(
        Math.min(fault.forMs / 2, time.draw([0, MAX_RESTART_MS])),
        () => (links.paths.isServerDown = false),
      );
    });
    return breakDirect(user, fault, stage);
  },
  // A load balancer cuts every socket once, each at its own time.
  'sockets-cut': (user, fault, stage) => {
    const { links, time } = stage.network;
    for (const socket of links.sockets) time.after(time.draw([0, fault.forMs]), () => socket.end());
    return breakDirect(user, fault, stage);
  },
};

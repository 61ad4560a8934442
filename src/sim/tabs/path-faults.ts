import type { Fault, PATH_FAULT_KINDS } from '../schedule.ts';
import type { Inject, Stage } from './nemesis.ts';
import type { Person } from './person.ts';

/** How often `circuit-closed` closes the circuits of its tab. */
const CLOSING_MS = [300, 3000] as const;

/** Blocks the direct paths of the user's browser: to all others, or to one. Returns the function that restores them. */
function block(
  { tab: { browser } }: Person,
  { pick, strength }: Fault,
  { network, users }: Stage,
): () => void {
  const others = users.filter(({ tab }) => tab.browser !== browser);
  const other = strength < 0.5 ? undefined : others[pick % others.length];
  return network.links.paths.blockDirect(browser, other?.tab.browser);
}

/** As `block`, but the pages notice at once, and lose what is in flight. */
function breakDirect(user: Person, fault: Fault, stage: Stage): () => void {
  stage.network.links.reset(user.tab.page, 'direct');
  return block(user, fault, stage);
}

export const INJECT_ON_PATHS: Record<(typeof PATH_FAULT_KINDS)[number], Inject> = {
  'direct-blocked': block,
  'direct-broken': breakDirect,
  // The rest of the run must work over the relay.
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
};

import { withActions, type Actions, type ActionScope } from '../../../../src/rooms/library/actions/index.ts';
import type { Guest } from '../../../../src/rooms/library/guest.ts';
import type { Cluster } from '../../../../src/rooms/library/index.ts';
import type { MemberOptions } from '../room-shape.ts';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import type { CallKind } from './limits.ts';

const OPTIONS = { app: 'waits', signaling: '/signaling' } as const;
/** Long enough that no call should time out. */
const PATIENT = { timeoutMs: 600_000 };
export const RIGHTS = { read: [''], actions: ['add'], presence: ['people'], ...PATIENT };

const ACTIONS = {
  add: async (tx: ActionScope<string>, key: string): Promise<void> =>
    tx.put(key, String(Number((await tx.get(key))?.value ?? 0) + 1)),
  plan: (tx: ActionScope<string>, key: string): void =>
    tx.schedule(key, { action: 'add', args: [key], at: tx.now }),
};

type Call = () => Promise<unknown>;

/** One opening of the cluster, and the calls that are timed there. */
export interface Opening {
  readonly cluster: Cluster | Guest;
  readonly calls: Partial<Readonly<Record<CallKind, Call>>>;
}

export function isSoleVoter({ cluster: { status } }: Opening): boolean {
  if (!('members' in status)) return false;
  const voters = status.members.filter(({ kind }) => kind === 'voter');
  return voters.length === 1 && voters[0]?.name === status.name;
}

function actionsOf(cluster: Cluster | Guest): Actions<typeof ACTIONS, string> {
  return withActions(cluster, { version: 1, actions: ACTIONS, ...PATIENT });
}

/** Each opening has its own keys and locks, so that it never waits for another one. */
export async function openMember(
  tab: SimTab,
  name: string,
  invitation: string | undefined,
  options: MemberOptions,
): Promise<Opening & { cluster: Cluster }> {
  const cluster = await tab.openCluster({ ...OPTIONS, ...options, invitation });
  const { run } = actionsOf(cluster);
  let timers = 0;
  const calls: Record<CallKind<'member'>, Call> = {
    read: () => cluster.get(name, PATIENT),
    write: () => cluster.put(name, 'written', PATIENT),
    transaction: () => cluster.update(name, (value = '') => `${value}+`, PATIENT),
    action: () => run('add', `count of ${name}`),
    timer: async () => {
      const key = `timer ${(timers += 1)} of ${name}`;
      const view = cluster.live({ key });
      const fired = new Promise((resolve) => view.subscribe(({ entries }) => entries[0] && resolve(null)));
      await Promise.all([run('plan', key), fired]);
      view.close();
    },
    presence: () => cluster.presence('people').set(name),
    lock: () => cluster.locks.request(name, () => undefined),
    invitation: () => cluster.invite(RIGHTS),
    close: () => cluster.close(),
    leave: () => cluster.leave(),
  };
  return { cluster, calls };
}

export async function openGuest(tab: SimTab, name: string, invitation: string): Promise<Opening> {
  const guest = await tab.openGuest({ ...OPTIONS, invitation });
  const { run } = actionsOf(guest);
  const calls: Record<CallKind<'guest'>, Call> = {
    read: () => guest.get(name, PATIENT),
    action: () => run('add', `count of ${name}`),
    presence: () => guest.presence('people').set(name),
  };
  return { cluster: guest, calls };
}

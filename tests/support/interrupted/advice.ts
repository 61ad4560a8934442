import type { Advice, Cluster } from '../../../src/rooms/library/index.ts';
import type { SimTab } from '../../../src/rooms/simulated-browser/tab.ts';
import type { Scene } from './scene.ts';

const RECOVERY_MS = 180_000;
/** How often the users look at their status. They act on advice that they have seen twice. */
const POLL_MS = 500;
/** How long a user waits for the owner's tab to connect. */
const MEETING_MS = 3000;
/** A call can fail because another user has acted at the same time, so its advice may be repeated once. */
const MAX_REPEATS = 2;

type Step = (room: Cluster, tab: SimTab, scene: Scene) => Promise<unknown>;

/** The owner opens the room in the browsers that had it. If they are open, the user opens their link in a new tab. */
async function askOwner(_room: Cluster, tab: SimTab, scene: Scene): Promise<void> {
  const others = [scene.other, scene.host].filter((each) => scene.visits.has(each));
  const closed = others.filter((each) => !scene.rooms.has(each));
  const [owner] = others;
  for (const each of closed) await scene.reload(each);
  if (closed.length === 0 && owner !== undefined) {
    const { invitation } = scene.roomOf(owner);
    scene.close(tab);
    tab.sessionStorage.clear();
    await scene.open(tab, invitation);
  }
  await scene.tabs.sleep(MEETING_MS);
}

/** What docs/guarantees.md tells a user to do. The disk has space again, so no message asks for more than the owner can do. */
const STEPS: Record<Exclude<Advice, 'wait'>, Step> = {
  reload: (_room, tab, scene) => scene.reload(tab),
  'follow-message': askOwner,
  'ask-owner': askOwner,
  'start-anew': (room) => room.startAnew(),
  'join-other-side': (room) => room.joinOtherSide(),
  'drop-writes': (room) => room.joinOtherSide({ dropWrites: true }),
  'dismiss-fork': (room) => room.dismissFork(),
};

/**
 * Reloads the browser's tabs. The users of all open tabs then follow `status.advice`, one at a time, until none is left.
 * The browser's tabs must then accept writes. `mayStartAnew` is false if the room's majority should have survived.
 */
export async function expectAdviceToWork(scene: Scene, mayStartAnew: boolean): Promise<void> {
  const { tabs, rooms } = scene;
  scene.close(...scene.ownTabs);
  for (const tab of scene.ownTabs) await scene.reload(tab);
  const followed: [SimTab, Advice][] = [];
  for (const deadline = tabs.time.now + RECOVERY_MS; !(await isWorking(scene));) {
    if (tabs.time.now > deadline) throw stuck(scene);
    const [tab, room] = [...rooms].find(([, { status }]) => (status.advice ?? 'wait') !== 'wait') ?? [];
    const advice = room?.status.advice ?? 'wait';
    await tabs.sleep(POLL_MS);
    if (tab === undefined || advice === 'wait' || room?.status.advice !== advice) continue;
    if (advice === 'start-anew' && !mayStartAnew) throw stuck(scene);
    const repeats = followed.filter(([who, what]) => who === tab && what === advice).length;
    if (repeats > MAX_REPEATS) throw new Error(`The advice ${advice} repeats: ${room.status.message}`);
    followed.push([tab, advice]);
    // If the step fails, the status gives new advice.
    await Promise.allSettled([STEPS[advice](room, tab, scene)]);
  }
}

async function isWorking({ rooms, ownRooms }: Scene): Promise<boolean> {
  if ([...rooms.values()].some(({ status }) => status.advice !== null)) return false;
  const writes = await Promise.allSettled(ownRooms.map((room) => room.put('after', '1')));
  return writes.every(({ status }) => status === 'fulfilled');
}

function stuck({ rooms }: Scene): Error {
  const all = Array.from(
    rooms.values(),
    ({ status }) => `${status.phase}, ${status.advice}: ${status.message}`,
  );
  return new Error(`The room does not recover: ${all.join(' | ')}`);
}

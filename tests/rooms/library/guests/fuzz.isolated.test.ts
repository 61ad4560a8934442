import { assert, expect, it, onTestFinished } from 'vitest';
import { withActions, type ActionScope } from '../../../../src/rooms/library/actions/index.ts';
import { CONNECTIONS_PREFIX } from '../../../../src/rooms/library/contract/room-keys.ts';
import { TRANSIENT_PREFIX } from '../../../../src/rooms/library/seam/action-protocol.ts';
import type { Wire } from '../../../../src/rooms/library/platform.ts';
import { GUEST_MUTANTS } from '../../../sim/scenarios/guests/mutants.ts';
import { createRawGuest, type RawGuest } from '../../../sim/scenarios/guests/raw-guest.ts';
import { Oracle } from '../../../../src/sim/workload/oracle.ts';
import { SimTabs } from '../../../support/sim-tabs.ts';
import { GuestFuzz } from './fuzz.ts';
import { gateCount } from '../../../support/gate-sample.ts';

// One guest sends arbitrary texts to the only member, while an honest guest uses it too.

const FIRST_SEED = Number(process.env['FUZZ_FROM'] ?? 1);
const SEEDS = Number(process.env['FUZZ_SEEDS'] ?? gateCount(1, 3));
const STEPS = 1200;
/** The caps of one seed: its events in virtual time, which bound its work, and the growth of the heap. */
const MAX_EVENTS = 400_000;
const MAX_HEAP_BYTES = 400e6;
/** Each call of the honest guest takes a few round trips of at most 80 ms. */
const MAX_WAIT_MS = 1000;
const HIDDEN = 'not for guests';

const RULES = {
  version: 1,
  actions: {
    note: (tx: ActionScope<string>) => tx.put(`notes/${tx.invitation?.label}`, tx.caller),
    purge: (tx: ActionScope<string>) => tx.delete('hidden/a'),
    bid: (tx: ActionScope<string>) => (tx.put('open/bid', tx.caller), HIDDEN),
  },
};

async function openRoom(tabs: SimTabs, secrets: string[]) {
  tabs.taps.onGuestKeys = ({ secret }) => secrets.push(secret);
  const { tab, cluster } = await tabs.open();
  withActions(cluster, RULES);
  await cluster.put('open/a', 'for all');
  for (const key of ['open', 'open0', 'hidden/a', 'hidden/unlisted', 'lobby/deep/a', 'staff/a'])
    await cluster.put(key, HIDDEN);
  const common = { read: ['open/'], channels: ['chat'], presence: ['lobby'] };
  const link = await cluster.invite({ ...common, actions: ['note'], label: 'fuzz' });
  const invitation = await cluster.invite({ ...common, actions: ['bid'], label: HIDDEN });
  const honest = await tabs.openTab().openGuest({ app: 'test', signaling: '/signaling', invitation });
  await honest.presence('lobby').set('honest');
  secrets.push(HIDDEN, 'unlisted', cluster.invitation.slice(3), invitation.slice(-22));
  return { tab, cluster, honest, link };
}

/** Returns what each wire has received. */
async function sendAnything(tabs: SimTabs, raw: RawGuest, fuzz: GuestFuzz): Promise<string[]> {
  const received: { text: string }[] = [];
  const state = { wire: null as Wire | null };
  const send = (texts: readonly string[]): void => texts.forEach((text) => state.wire?.send(text));
  const dial = async (): Promise<void> => {
    const [host] = raw.search.members;
    assert(host);
    const wire = raw.search.dial(host);
    const own = { text: '' };
    const reads = fuzz.chance(0.9);
    received.push(own);
    state.wire = wire;
    wire.onClose = () => {
      if (state.wire === wire) state.wire = null;
    };
    wire.onText = (text) => {
      own.text += text.slice(1);
      if (reads && (text === '?' || text === 'p')) wire.send(text === '?' ? '!' : 'q');
    };
    if (fuzz.chance(0.1)) return;
    const hello = { ...raw.hello, tab: fuzz.pick(raw.hello.tab, tabs.time.createId()) };
    send(fuzz.textsOf(fuzz.chance(0.2) ? fuzz.damaged(hello) : hello));
    if (fuzz.chance(0.9)) await tabs.sleep(150);
  };
  await tabs.until(() => raw.search.members.length > 0);
  for (let step = 0; step < STEPS; step += 1) {
    // Some wires are left open, and say nothing more.
    const leavesWire = fuzz.chance(0.01);
    const floods = fuzz.chance(0.01);
    if (state.wire === null || leavesWire) await dial();
    else if (fuzz.chance(0.05)) send(fuzz.noise());
    else if (floods)
      for (let left = 200; left > 0; left -= 1)
        send(
          fuzz.textsOf({
            type: 'read',
            id: left,
            of: fuzz.pick<unknown>('open/a', { from: 'open/', to: 'open0', limit: 9, isReversed: false }),
            isLocal: false,
          }),
        );
    else send(fuzz.textsOf(fuzz.chance(0.25) ? fuzz.damaged(fuzz.request()) : fuzz.request()));
    await tabs.sleep(fuzz.pick(0, 20, 60));
  }
  await tabs.sleep(1000);
  return received.map(({ text }) => text);
}

/** Resolves with the rules that the member has broken, and with what the guest has got. */
async function play(tabs: SimTabs, oracle: Oracle, seed: number) {
  const problems: string[] = [];
  const secrets: string[] = [];
  const { tab, cluster, honest, link } = await openRoom(tabs, secrets);
  const raw = await createRawGuest(tabs.openTab(), 'test', link);
  // A damaged greeting may have the other guest's id as its secret. That is a third guest.
  const ids = [raw.id, `guest-${await tab.guestNetwork.digest(honest.self.id)}`];
  const isOfSender = (text: string, before = ''): boolean => ids.some((id) => text.startsWith(before + id));
  oracle.onChange = ({ key, value }) => {
    const isOwn =
      isOfSender(key, 'lobby/') ||
      (isOfSender(key, CONNECTIONS_PREFIX) && !value) ||
      (key === 'notes/fuzz' && isOfSender(value ?? ''));
    const isHonest =
      key === 'open/bid'
        ? value === honest.self.id
        : key.startsWith(`lobby/${honest.self.id}`) && value === 'honest';
    if (!isOwn && !isHonest && !key.startsWith(TRANSIENT_PREFIX)) problems.push(`change: ${key} = ${value}`);
  };
  for (const [listener, name] of [
    [cluster, 'chat'],
    [cluster, 'radio'],
    [honest, 'chat'],
  ] as const)
    listener.channel(name).subscribe(({ from, tab: sender }) => {
      if (name !== 'chat' || !isOfSender(from) || !isOfSender(sender))
        problems.push(`channel: ${name} from ${from}`);
    });
  const state = { isOver: false };
  const sending = sendAnything(tabs, raw, new GuestFuzz(seed, honest.self.id)).finally(
    () => (state.isOver = true),
  );
  const { run } = withActions(honest, RULES);
  while (!state.isOver) {
    for (const call of [() => honest.get('open/a'), () => run('bid')]) {
      const start = tabs.time.now;
      await call();
      if (tabs.time.now - start > MAX_WAIT_MS) problems.push(`wait: ${tabs.time.now - start} ms`);
    }
    cluster.channel('radio').send(HIDDEN);
    await tabs.sleep(1000);
  }
  const received = (await sending).join('\n');
  problems.push(...secrets.filter((secret) => received.includes(secret)).map((secret) => `leak: ${secret}`));
  problems.push(...tab.notices.map((notice) => `notice: ${notice}`));
  return { problems, received, keys: oracle.changes.map(({ key }) => key) };
}

/** An error that a page or a worker does not catch rejects it. */
async function fuzzSeed(seed: number) {
  const oracle = new Oracle();
  const tabs = new SimTabs({ seed, onReplica: (replica) => oracle.follow(replica) });
  const { heapUsed } = process.memoryUsage();
  const result = await tabs.time.run(play(tabs, oracle, seed), 600_000);
  expect(tabs.time.scheduler.steps).toBeLessThan(MAX_EVENTS);
  expect(process.memoryUsage().heapUsed - heapUsed).toBeLessThan(MAX_HEAP_BYTES);
  return result;
}

it.each(Array.from({ length: SEEDS }, (_, at) => FIRST_SEED + at))(
  'a guest that sends arbitrary messages can read and change only permitted data, with seed %i',
  async (seed) => {
    const { problems, received, keys } = await fuzzSeed(seed);
    expect(problems).toEqual([]);
    // The texts reach the code behind the admission.
    for (const text of ['"welcome"', '"refused"', '"forbidden"', '"watch"', 'for all'])
      expect(received).toContain(text);
    expect(keys).toContain('notes/fuzz');
  },
);

it.each([
  ['guest-reads-reserved', 'leak'],
  ['guest-watch-unfiltered', 'leak'],
  ['guest-runs-any-action', 'change'],
  ['guest-names-sender', 'channel'],
])('fuzzed guest messages reveal the mutant %s', async (name, kind) => {
  const mutant = GUEST_MUTANTS.find((each) => each.name === name);
  assert(mutant);
  onTestFinished(mutant.patchTabs());
  expect((await fuzzSeed(1)).problems).toContainEqual(expect.stringMatching(`^${kind}: `));
});

import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { STORAGE_KEYS } from '../../../../src/shared/base/storage-keys.ts';
import type { ClusterCatalog } from '../../../../src/tab/browser/catalog.ts';
import { Supervisor, type Supervised } from '../../../../src/tab/supervisor/supervisor.ts';
import { RELOAD } from '../../../../src/tab/supervisor/stop-advice.ts';
import { deriveKeys, createSecret } from '../../../../src/tab/net/secret.ts';
import type { BootstrapState } from '../../../../src/node/replica/bootstrap-state.ts';
import type { RunOptions } from '../../../../src/tab/supervisor/node-handle.ts';
import { deviceClock } from '../../../../src/shared/base/clock.ts';

const SECRET = 'AAECAwQFBgcICQoLDA0ODw';
const APP = 'seats';
const MEMORY_KEY = STORAGE_KEYS.labMember.key();

const SEED: BootstrapState = { index: 7, term: 2, timeMs: 0, data: Uint8Array.of(1), registers: [] };

interface RunPlan {
  /** What the run claims instead of the member that the tab ran before. Null: its node cannot run. */
  readonly member?: string | null;
  /** The node runs once this resolves. */
  readonly until?: Promise<void>;
  /** Why the run does not wipe its storage. */
  readonly problem?: string;
  /** The member has stored nothing yet. */
  readonly isEmpty?: boolean;
}

/** What happened, in order. */
let events: string[] = [];
/** What the tab keeps over a reload. */
let memory = new Map<string, string>();
/** How the next runs go. After the last plan, all goes well. */
let plans: RunPlan[] = [];
let newMembers = 0;

beforeEach(() => {
  events = [];
  memory = new Map();
  plans = [];
  newMembers = 0;
});

/** Returns the events since the last call. */
const happened = (): string[] => events.splice(0);

class FakeRun implements Supervised {
  memberId: string | null = null;
  hasNode = true;
  stoppedReason: string | null = null;
  readonly #plan = plans.shift() ?? {};

  constructor(readonly options: RunOptions) {}

  async bootstrapState(): Promise<BootstrapState | null> {
    await Promise.resolve();
    return this.#plan.isEmpty === true ? null : SEED;
  }

  async start(): Promise<string | null> {
    const { preferredMember, bootstrap, initialState } = this.options;
    const { member = preferredMember ?? `new ${(newMembers += 1)}`, until } = this.#plan;
    events.push(
      `${bootstrap ? 'found with' : 'start'} ${member}${initialState === SEED ? ' from its data' : ''}`,
    );
    await until;
    this.memberId = member;
    return member;
  }

  async end(wipe: boolean): Promise<string | null> {
    await new Promise((resolve) => setImmediate(resolve)); // a worker needs its time
    events.push(`${wipe ? 'wipe' : 'end'} ${this.memberId}`);
    this.hasNode = false;
    return wipe ? (this.#plan.problem ?? null) : null;
  }
}

interface Setup {
  readonly bootstrap?: boolean;
  readonly remember?: () => Promise<void>;
  readonly onChange?: (isChanging: boolean) => void;
}

async function createSupervisor({
  bootstrap = false,
  remember = () => Promise.resolve(),
  onChange = () => undefined,
}: Setup = {}): Promise<Supervisor<FakeRun>> {
  const nameOf = (secret: string): string => (secret === SECRET ? 'the cluster' : 'another cluster');
  const catalog: Pick<ClusterCatalog, 'remember'> = {
    remember: (secret) => {
      events.push(`remember ${nameOf(secret)}`);
      return remember();
    },
  };
  let named: string | null = null;
  const deps = {
    app: APP,
    catalog,
    memoryKey: MEMORY_KEY,
    platform: {
      clock: { ...deviceClock, now: () => performance.now() },
      createSecret,
      deriveKeys,
      tabStorage: {
        getItem: (key: string) => memory.get(key) ?? null,
        setItem: (key: string, value: string) => void memory.set(key, value),
        removeItem: (key: string) => void memory.delete(key),
      },
    },
    createRun: (options: RunOptions) => new FakeRun(options),
    onChange: () => onChange(supervisor.isChanging),
    onNamed: (secret: string) => {
      if (secret !== named) events.push(`name ${nameOf(secret)}`);
      named = secret;
    },
    onNotice: ({ level, text }: { level: string; text: string }) => void events.push(`${level}: ${text}`),
  };
  const supervisor = new Supervisor<FakeRun>(deps, await deriveKeys(SECRET, APP), bootstrap);
  return supervisor;
}

/** A member of a cluster that exists; its start is not among the events. */
async function startMember(setup?: Setup): Promise<Supervisor<FakeRun>> {
  const supervisor = await createSupervisor(setup);
  await supervisor.start();
  happened();
  return supervisor;
}

function runOf(supervisor: Supervisor<FakeRun>): FakeRun {
  if (supervisor.run === null) throw new Error('no run has begun');
  return supervisor.run;
}

/** A promise that the test resolves. */
function gate(): { readonly opened: Promise<void>; open(): void } {
  let open = (): void => undefined;
  const opened = new Promise<void>((resolve) => {
    open = resolve;
  });
  return { opened, open };
}

describe('a tab that creates a cluster', () => {
  it('announces and saves the cluster only once its node is running', async () => {
    const running = gate();
    plans = [{ until: running.opened }];
    const supervisor = await createSupervisor({ bootstrap: true });
    const started = supervisor.start();
    await Promise.resolve();
    expect(happened()).toEqual(['found with new 1']);
    running.open();
    await started;
    expect(happened()).toEqual(['name the cluster', 'remember the cluster']);
    runOf(supervisor).options.onJoined();
    await supervisor.restart(false);
    expect(happened()).toEqual(['end new 1', 'start new 1']);
  });

  it('announces no cluster if its node cannot start, and creates it on the next attempt', async () => {
    plans = [{ member: null }];
    const supervisor = await createSupervisor({ bootstrap: true });
    await supervisor.start();
    expect(happened()).toEqual(['found with null']);
    await supervisor.restart(false);
    expect(happened().slice(1)).toEqual(['found with new 1', 'name the cluster', 'remember the cluster']);
  });
});

describe('a tab that joins a cluster', () => {
  it('saves the cluster exactly once, when a leader is known', async () => {
    const supervisor = await createSupervisor();
    await supervisor.start();
    expect(happened()).toEqual(['name the cluster', 'start new 1']);
    runOf(supervisor).options.onJoined();
    expect(happened()).toEqual(['remember the cluster']);
    await supervisor.restart(false);
    runOf(supervisor).options.onJoined();
    expect(happened()).not.toContain('remember the cluster');
  });

  it('continues and reports the problem if the browser cannot save the cluster', async () => {
    const supervisor = await startMember({ remember: () => Promise.reject(new Error('The disk is full.')) });
    runOf(supervisor).options.onJoined();
    const warning = 'warning: This browser could not save the cluster for new tabs: The disk is full.';
    await vi.waitFor(() => expect(happened()).toContain(warning));
  });

  it('runs the same member again after a reload', async () => {
    await startMember();
    const reloaded = await createSupervisor();
    await reloaded.start();
    expect(happened()).toContain('start new 1');
  });
});

describe('a restart', () => {
  it('waits for the previous restart, so that a member never runs twice at once', async () => {
    const supervisor = await startMember();
    await Promise.all([supervisor.restart(false), supervisor.restart(true), supervisor.restart(false)]);
    expect(happened()).toEqual([
      'end new 1',
      'start new 1',
      'wipe new 1',
      'start new 2',
      'end new 2',
      'start new 2',
    ]);
  });

  it('does not wipe the replacement of the member that it was meant to wipe', async () => {
    const supervisor = await startMember();
    plans = [{ member: 'other' }];
    await Promise.all([supervisor.restart(false), supervisor.restart(true)]);
    expect(happened()).toEqual(['end new 1', 'start other']);
    await Promise.all([supervisor.restart(true), supervisor.restart(true)]);
    expect(happened()).toEqual(['wipe other', 'start new 2']);
  });

  it('keeps the member if its storage could not be wiped, and reports why', async () => {
    plans = [{ problem: 'the node did not answer.' }];
    const supervisor = await startMember();
    await expect(supervisor.restart(true)).rejects.toThrow(
      'The storage was not wiped: the node did not answer. Try again.',
    );
    expect(happened()).toEqual(['wipe new 1', 'start new 1']);
    await supervisor.restart(true);
    expect(happened()).toEqual(['wipe new 1', 'start new 2']);
  });

  it('starts a stopped node again in order to wipe its storage', async () => {
    const supervisor = await startMember();
    runOf(supervisor).hasNode = false;
    await supervisor.restart(true);
    expect(happened()).toEqual(['end new 1', 'start new 1', 'wipe new 1', 'start new 2']);
  });

  it('wipes only the member that the tab was running', async () => {
    plans = [{}, { member: 'other' }];
    const supervisor = await startMember();
    runOf(supervisor).hasNode = false;
    await expect(supervisor.restart(true)).rejects.toThrow('this tab no longer runs that member');
    expect(happened()).toEqual(['end new 1', 'start other']);
  });

  it('sets isChanging until it finishes, and then reports the change', async () => {
    const reports: boolean[] = [];
    const supervisor = await startMember({ onChange: (isChanging) => void reports.push(isChanging) });
    const restarts = [supervisor.restart(false), supervisor.restart(false)];
    expect(supervisor.isChanging).toBe(true);
    await restarts[0];
    expect(supervisor.isChanging).toBe(true);
    await restarts[1];
    expect(supervisor.isChanging).toBe(false);
    expect(reports.at(-1)).toBe(false);
  });
});

describe('a member that the cluster has removed', () => {
  it('is replaced only once, however often its node reports the removal', async () => {
    const supervisor = await startMember();
    const { options } = runOf(supervisor);
    options.onObsolete();
    options.onObsolete();
    await vi.waitFor(() => expect(supervisor.isChanging).toBe(false));
    options.onObsolete();
    expect(supervisor.isChanging).toBe(false);
    expect(happened()).toEqual([
      'info: The member stored here was removed earlier; this tab joins as a new one.',
      'wipe new 1',
      'start new 2',
    ]);
  });

  it('is reported if its storage cannot be wiped', async () => {
    plans = [{ problem: 'the node did not answer.' }];
    const supervisor = await startMember();
    runOf(supervisor).options.onObsolete();
    const error = 'error: The storage was not wiped: the node did not answer. Try again.';
    await vi.waitFor(() => expect(happened()).toContain(error));
  });
});

it('a tab that creates another cluster leaves the previous one, and runs a new member', async () => {
  const supervisor = await startMember();
  runOf(supervisor).options.onJoined();
  happened();
  await supervisor.createAnother();
  expect(happened()).toEqual([
    'end new 1',
    'found with new 2',
    'name another cluster',
    'remember another cluster',
  ]);
  const { secret, clusterId } = supervisor.keys;
  expect(secret).not.toBe(SECRET);
  // Otherwise the app would meet other apps there.
  expect(clusterId).toBe((await deriveKeys(secret, APP)).clusterId);
  expect(runOf(supervisor).options.keys).toBe(supervisor.keys);
});

describe('a tab that calls startAnew()', () => {
  it('creates a new cluster from its data, and keeps its old member in storage', async () => {
    const supervisor = await startMember();
    await supervisor.startAnew();
    expect(happened()).toEqual([
      'end new 1',
      'found with new 2 from its data',
      'name another cluster',
      'remember another cluster',
    ]);
    expect(supervisor.keys.secret).not.toBe(SECRET);
    await supervisor.restart(false);
    expect(happened()).toEqual(['end new 2', 'start new 2']);
  });

  it('creates only one cluster for concurrent calls', async () => {
    const supervisor = await startMember();
    await Promise.all([supervisor.startAnew(), supervisor.startAnew()]);
    expect(happened().filter((event) => event.startsWith('found'))).toEqual([
      'found with new 2 from its data',
    ]);
  });

  it('stays in its cluster if it has no data', async () => {
    plans = [{ isEmpty: true }];
    const supervisor = await startMember();
    await expect(supervisor.startAnew()).rejects.toThrow('holds no data');
    expect(happened()).toEqual([]);
  });

  it('does not count as stopped while it falls back to its old member', async () => {
    const running = gate();
    plans = [{}, { member: null, until: running.opened }];
    const supervisor = await startMember();
    const founded = supervisor.startAnew();
    await vi.waitFor(() => expect(happened()).toContain('found with null from its data'));
    const stop = {
      reason: 'It has crashed.',
      canRestart: true,
      advice: { code: 'follow-message', text: '' } as const,
    };
    expect(runOf(supervisor).options.onStopped(stop).isRestarting).toBe(true);
    running.open();
    await expect(founded).rejects.toThrow('could not be created');
    expect(runOf(supervisor).options.onStopped({ ...stop, canRestart: false }).isRestarting).toBe(false);
  });

  it('falls back to its old member if the new one cannot start', async () => {
    plans = [{}, { member: null }];
    const supervisor = await startMember();
    await expect(supervisor.startAnew()).rejects.toThrow('could not be created');
    expect(happened()).toEqual(['end new 1', 'found with null from its data', 'wipe null', 'start new 1']);
    expect(supervisor.keys.secret).toBe(SECRET);
  });
});

it('late events from a replaced node neither wipe the next member nor save the old cluster', async () => {
  const running = gate();
  plans = [{}, { until: running.opened }];
  const supervisor = await startMember();
  const former = runOf(supervisor).options;
  const founded = supervisor.createAnother();
  await vi.waitFor(() => expect(happened()).toContain('found with new 2'));
  former.onJoined();
  former.onObsolete();
  running.open();
  await founded;
  expect(happened()).toEqual(['name another cluster', 'remember another cluster']);
  expect(supervisor.isChanging).toBe(false);
});

describe('a node that has stopped', () => {
  const LOST = { reason: 'The storage was closed.', canRestart: true, advice: RELOAD };
  const AGAIN = 'The storage was closed. This tab’s node will restart automatically.';
  const RESTARTED = ['end new 1', 'start new 1', 'info: This tab’s node is running again.'];

  beforeEach(() => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  });
  afterEach(() => {
    vi.useRealTimers();
  });

  /** Lets the time pass, and returns what happened by the end of the restart that may have begun. */
  async function after(ms: number, supervisor: Supervisor<FakeRun>): Promise<string[]> {
    vi.advanceTimersByTime(ms);
    while (supervisor.isChanging) await new Promise((resolve) => setImmediate(resolve));
    return happened();
  }

  it('restarts automatically as the same member if the error is transient', async () => {
    const supervisor = await startMember();
    const { options } = runOf(supervisor);
    expect(options.isSameMember).toBe(false);
    expect(options.onStopped(LOST)).toEqual({ reason: AGAIN, isRestarting: true });
    expect(await after(0, supervisor)).toEqual([`warning: ${AGAIN}`, ...RESTARTED]);
    expect(runOf(supervisor).options).toMatchObject({ isSameMember: true, preferredMember: 'new 1' });
  });

  it('stays stopped if the error is permanent', async () => {
    const supervisor = await startMember();
    const full = {
      reason: 'The disk is full.',
      canRestart: false,
      advice: { code: 'follow-message', text: '' } as const,
    };
    expect(runOf(supervisor).options.onStopped(full)).toEqual({ reason: full.reason, isRestarting: false });
    expect(await after(60_000, supervisor)).toEqual([]);
  });

  it('is restarted up to five times with backoff, and again when the user returns to the tab', async () => {
    const supervisor = await startMember();
    const stop = (): boolean => runOf(supervisor).options.onStopped(LOST).isRestarting;
    for (const pauseMs of [0, 1000, 3000, 10_000, 30_000]) {
      expect(stop()).toBe(true);
      happened();
      if (pauseMs > 0) expect(await after(pauseMs - 1, supervisor)).toEqual([]);
      expect(await after(pauseMs === 0 ? 0 : 1, supervisor)).toEqual(RESTARTED);
    }
    const reason =
      'The storage was closed. This tab’s node was restarted 5 times, and stopped each time. Reload the page.';
    expect(runOf(supervisor).options.onStopped(LOST)).toEqual({ reason, isRestarting: false });
    expect(await after(600_000, supervisor)).toEqual([`error: ${reason}`]);

    supervisor.onSeen();
    expect(await after(0, supervisor)).toEqual(RESTARTED);
    supervisor.onSeen();
    expect(await after(0, supervisor)).toEqual([]);
    expect(stop()).toBe(true);
  });

  it('keeps restarting on a full disk, unless its worker watches for space or the tab closes', async () => {
    const supervisor = await startMember();
    const stop = (fullDisk: 'watched' | 'unwatched') =>
      runOf(supervisor).options.onStopped({ ...LOST, fullDisk });
    for (let stops = 0; stops < 10; stops += 1) {
      expect(stop('unwatched').isRestarting).toBe(stops < 5);
      expect(await after(30_000, supervisor)).toContain('start new 1');
    }
    expect(runOf(supervisor).options.onStopped(LOST).reason).toContain('once the disk has space');
    expect(await after(30_000, supervisor)).toContain('start new 1');
    stop('watched');
    expect(await after(30_000, supervisor)).not.toContain('start new 1');
    stop('unwatched');
    await supervisor.close();
    expect(await after(30_000, supervisor)).not.toContain('start new 1');
  });

  it('resets its restart count once it has run for a minute', async () => {
    const supervisor = await startMember();
    for (let stops = 0; stops < 20; stops += 1) {
      await after(60_000, supervisor);
      expect(runOf(supervisor).options.onStopped(LOST).isRestarting).toBe(true);
      expect(await after(0, supervisor)).toContain('start new 1');
    }
  });

  it('counts a failed start as a restart attempt', async () => {
    plans = [{}, { member: null }];
    const supervisor = await startMember();
    const { options } = runOf(supervisor);
    options.onStopped(LOST);
    expect(await after(0, supervisor)).toEqual([`warning: ${AGAIN}`, 'end new 1', 'start null']);
    expect(runOf(supervisor).options.onStopped(LOST).isRestarting).toBe(true);
    expect(await after(999, supervisor)).toEqual([`warning: ${AGAIN}`]);
    expect(await after(1, supervisor)).toContain('start new 1');
  });

  it('is not restarted automatically after a manual restart or `close`', async () => {
    const supervisor = await startMember();
    runOf(supervisor).options.onStopped(LOST);
    await supervisor.restart(false);
    happened();
    expect(await after(60_000, supervisor)).toEqual([]);
    runOf(supervisor).options.onStopped(LOST);
    await supervisor.close();
    happened();
    expect(await after(60_000, supervisor)).toEqual([]);
  });

  it('is not restarted if it has never run, and its error suggests a reload', async () => {
    plans = [{ member: null }];
    const supervisor = await createSupervisor();
    await supervisor.start();
    const reason = 'The storage was closed. Reload the page.';
    expect(runOf(supervisor).options.onStopped(LOST)).toEqual({ reason, isRestarting: false });
  });
});

describe('`close`', () => {
  it('waits until the node has stopped, on every call', async () => {
    const supervisor = await startMember();
    const first = supervisor.close();
    await supervisor.close();
    expect(happened()).toEqual(['end new 1']);
    await first;
    expect(happened()).toEqual([]);
  });

  it('waits for a restart in progress, and stops the restarted node too', async () => {
    const running = gate();
    plans = [{}, { until: running.opened }];
    const supervisor = await startMember();
    const restarted = supervisor.restart(false);
    const closed = supervisor.close();
    running.open();
    await Promise.all([restarted, closed]);
    expect(happened()).toEqual(['end new 1', 'start new 1', 'end new 1']);
  });

  it('prevents any later start', async () => {
    const supervisor = await startMember();
    await supervisor.close();
    happened();
    runOf(supervisor).options.onObsolete();
    await Promise.all([supervisor.restart(false), supervisor.restart(true), supervisor.createAnother()]);
    expect(happened().filter((event) => !event.startsWith('info'))).toEqual([]);
    expect(memory.get(MEMORY_KEY)).toBe('new 1');
  });
});

it('rejoin() resolves once another member runs, and does not wipe the removed one', async () => {
  const supervisor = await startMember();
  await supervisor.rejoin(supervisor.run ?? expect.fail('No member runs.'));
  expect(happened()).toEqual(['end new 1', 'start new 2']);
  expect(supervisor.run?.options.removedMembers).toEqual(['new 1']);
});

it('a tab runs its member again if startAnew() cannot leave the cluster', async () => {
  const supervisor = await startMember();
  const leave = () => Promise.reject(new Error('No space.'));
  await expect(supervisor.startAnew(SEED, { leave })).rejects.toThrow('No space.');
  expect(happened()).toEqual(['end new 1', 'start new 1']);
  expect(supervisor.keys.secret).toBe(SECRET);
});

import { withActions, type ActionScope } from '../../../../src/rooms/library/actions/index.ts';
import type { UplinkMember, UplinkRoom } from './room.ts';

const CALL_PERIOD_MS = [500, 1500] as const;
/** The time for the members to take their locks, and for their links to forget earlier rates. */
const WARM_UP_MS = 10_000;
/** How long each call may take during another member's transfer. An update is a read and a write. */
const MAX_MS = { put: 2000, get: 2000, update: 4000, action: 3000 };
const ACTIONS = { note: (tx: ActionScope<string>, key: string): void => tx.put(key, String(tx.now)) };

export async function startBystanders(room: UplinkRoom, hasActions = false): Promise<Bystander[]> {
  const bystanders = room.members.map((member) => new Bystander(room, member, hasActions));
  await room.sleep(WARM_UP_MS);
  return bystanders;
}

/** The ordinary work of a member: it holds a lock, and makes small calls with the default timeout. */
export class Bystander {
  lostLocks = 0;
  holdsLock = false;
  /** False during a fault, when calls may fail and the room may lose its leader. */
  expectsCalm = true;
  /** False if this member's calls wait behind its own transfer. */
  expectsPromptCalls = true;
  readonly #act: (() => Promise<void>) | null;
  #isStopped = false;
  #release = (): void => undefined;
  readonly #calls: Promise<void>[] = [];

  constructor(
    private readonly room: UplinkRoom,
    readonly member: UplinkMember,
    hasActions: boolean,
  ) {
    const { cluster, name } = member;
    const actions = hasActions ? withActions(cluster, { version: 1, actions: ACTIONS }) : null;
    this.#act = actions && (() => actions.run('note', `acted/${name}`));
    cluster.addEventListener('change', () => {
      if (cluster.status.phase !== 'ready') this.#onDisturbed(`is in the phase ${cluster.status.phase}`);
    });
    void this.#holdLock();
    if (room.isIdle) this.#calls.push(this.#call());
    else void this.#keepCalling();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#calls);
    this.#release();
  }

  async #holdLock(): Promise<void> {
    const { cluster, name } = this.member;
    while (!this.#isStopped) {
      try {
        await cluster.locks.request(name, async () => {
          this.holdsLock = true;
          if (!this.#isStopped) await new Promise<void>((resolve) => (this.#release = resolve));
        });
      } catch (error) {
        this.holdsLock = false;
        this.lostLocks += 1;
        this.#onDisturbed(`loses its lock: ${String(error)}`);
      }
    }
  }

  async #keepCalling(): Promise<void> {
    while (!this.#isStopped) {
      this.#calls.push(this.#call());
      await this.room.sleep(this.room.draw(CALL_PERIOD_MS));
    }
  }

  async #call(): Promise<void> {
    const { room } = this;
    const { cluster, name } = this.member;
    const calls = {
      put: () => cluster.put(`note/${name}`, String(room.now)),
      get: () => cluster.get(`note/${name}`),
      update: () => cluster.update(`count/${name}`, (count = '0') => String(Number(count) + 1)),
      action: () => this.#act?.(),
    };
    const kind = room.pick(['put', this.#act === null ? 'put' : 'action', 'get', 'update'] as const);
    const calledAt = room.now;
    room.referee.note('call', `${kind} of ${name}`);
    try {
      await calls[kind]();
      const detail = `${kind} of ${name} after ${room.now - calledAt} ms`;
      room.referee.note('answer', detail);
      if (this.expectsCalm && this.expectsPromptCalls)
        room.referee.check(room.now - calledAt <= MAX_MS[kind], 'prompt', detail);
    } catch (error) {
      room.referee.check(!this.expectsCalm, 'works', `the ${kind} of ${name}: ${String(error)}`);
    }
  }

  #onDisturbed(how: string): void {
    const detail = `${this.member.name} ${how}`;
    this.room.referee.note('disturbed', detail);
    this.room.referee.check(!this.expectsCalm, 'undisturbed', detail);
  }
}

import type { UplinkMember, UplinkRoom } from './room.ts';

const CALL_PERIOD_MS = [500, 1500] as const;

/** The ordinary work of a member: it holds a lock, and makes small calls with the default timeout. */
export class Bystander {
  lostLocks = 0;
  holdsLock = false;
  /** False during a fault, when calls may fail and the room may lose its leader. */
  expectsCalm = true;
  #isStopped = false;
  #release = (): void => undefined;
  readonly #calls: Promise<void>[] = [];

  constructor(
    private readonly room: UplinkRoom,
    readonly member: UplinkMember,
  ) {
    const { cluster } = member;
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
    };
    const kind = room.pick(['put', 'put', 'get', 'update'] as const);
    const calledAt = room.now;
    room.referee.note('call', `${kind} of ${name}`);
    try {
      await calls[kind]();
      room.referee.note('answer', `${kind} of ${name} after ${room.now - calledAt} ms`);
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

import { fork, type ChildProcess } from 'node:child_process';
import type { Bundle } from './builds.ts';
import { hashOf, type Cache } from './cache.ts';
import { nameOf } from './cells.ts';
import type { Cell } from './play/play.ts';
import type { Outcome, PlayReply, PlayRequest } from './play/process.ts';

/** A run takes seconds. This limit only ends one that is stuck in a loop. */
const RUN_LIMIT_MS = 300_000;
/** The simulator allocates a lot, and a large young generation needs fewer garbage collections. */
const LARGE_HEAP = ['--min-semi-space-size=32', '--max-semi-space-size=32'];

export interface PlayerBundles {
  readonly player: Bundle;
  readonly release: Bundle;
  /** The other release of a mixed room. */
  readonly baseline: Bundle;
}

/** Plays cells with one release, one at a time, in a child process. Runs are deterministic, so results are cached. */
export class Player {
  cpuMs = 0;
  #child: ChildProcess | null = null;

  constructor(
    private readonly cache: Cache,
    private readonly bundles: PlayerBundles,
  ) {}

  async play(cell: Cell, seed: number): Promise<Outcome> {
    const { player, release, baseline } = this.bundles;
    // A room that mixes a release with itself is an ordinary room.
    const { mix, ...unmixed } = cell;
    const isMixed = mix !== undefined && release.hash !== baseline.hash;
    const request = { cell: isMixed ? cell : unmixed, seed };
    const inputs = [
      player.hash,
      release.hash,
      isMixed ? baseline.hash : '',
      nameOf(request.cell),
      String(seed),
    ];
    const name = `${hashOf(...inputs)}.json`;
    const cached = this.cache.read(name);
    if (cached !== null) return JSON.parse(cached) as Outcome;
    const { outcome, cpuMs } = await this.#ask(request);
    this.cpuMs += cpuMs;
    // A failure may have an outside cause, and may leave the process in a bad state.
    if (outcome.type === 'failed') this.close();
    else this.cache.write(name, JSON.stringify(outcome));
    return outcome;
  }

  close(): void {
    this.#child?.kill('SIGKILL');
    this.#child = null;
  }

  #ask(request: PlayRequest): Promise<PlayReply> {
    const { player, release, baseline } = this.bundles;
    const child = (this.#child ??= fork(player.file, [release.file, baseline.file], {
      execArgv: LARGE_HEAP,
    }));
    return new Promise((resolve) => {
      const finish = (reply: PlayReply): void => {
        clearTimeout(timer);
        child.off('message', finish).off('exit', onExit);
        resolve(reply);
      };
      const fail = (reason: string): void => finish({ outcome: { type: 'failed', reason }, cpuMs: 0 });
      const onExit = (): void => fail('the simulator’s process has exited');
      const timer = setTimeout(
        () => fail(`the run took over ${RUN_LIMIT_MS / 60_000} minutes`),
        RUN_LIMIT_MS,
      );
      child.on('message', finish).on('exit', onExit);
      child.send(request, (error) => error === null || onExit());
    });
  }
}

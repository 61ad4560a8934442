import { seal, type ClusterKeys } from '../../net/secret.ts';
import type { SignalMessage } from '../messages/messages.ts';
import type { Remote } from './remote.ts';

interface LastWordsDeps {
  readonly keys: ClusterKeys;
  readonly self: string;
  /** Hands a sealed signal to the signaling server within the current task. */
  relay(page: string, payload: string): void;
}

/**
 * The message that a page sends through the signaling server in its last task (docs/decisions/connections.md). Chromium sometimes
 * drops what that task sends over a data channel. The task cannot wait for WebCrypto, so the message is encrypted in advance.
 */
export class LastWords {
  #message: Record<string, unknown> | null = null;
  /** The current message as a sealed signal. A page has none until WebCrypto has finished. */
  #signals = new WeakMap<Remote, string>();

  constructor(private readonly deps: LastWordsDeps) {}

  set(message: Record<string, unknown>, remotes: Iterable<Remote>): void {
    this.#message = message;
    this.#signals = new WeakMap();
    for (const remote of remotes) this.prepare(remote);
  }

  /** Call this for each path that opens. */
  prepare(remote: Remote): void {
    if (this.#message === null) return;
    remote.circuit?.setLastWords(JSON.stringify(this.#message));
    if (!remote.isConnected) return;
    const { keys, self } = this.deps;
    const signals = this.#signals;
    const signal: SignalMessage = { type: 'last-words', message: this.#message };
    void seal(keys, { from: self, to: remote.page }, signal).then((payload) => signals.set(remote, payload));
  }

  /**
   * Sends the final message to a page. If the active path is a circuit, the message follows its earlier records, and
   * the circuit then closes. Otherwise the message is sent as a signal.
   */
  say(remote: Remote): void {
    const signal = this.#signals.get(remote);
    const needsSignal = remote.isConnected && remote.link?.path !== 'server';
    if (needsSignal && signal !== undefined && remote.reads('last-words'))
      this.deps.relay(remote.page, signal);
    remote.circuit?.sayLastWords();
  }
}

import { seal, type ClusterKeys } from '../../net/secret.ts';
import type { SignalMessage } from '../messages/messages.ts';
import type { Remote } from './remote.ts';

interface LastWordsDeps {
  readonly keys: ClusterKeys;
  readonly self: string;
  /** Synchronously sends an encrypted signal to the signaling server. */
  relay(page: string, payload: string): void;
}

/**
 * Sends a closing page's goodbye through the signaling server (docs/decisions/network.md), because Chromium
 * sometimes drops data channel messages sent during unload. An unloading page cannot wait for WebCrypto, so the goodbye
 * is encrypted in advance.
 */
export class LastWords {
  #message: Record<string, unknown> | null = null;
  /** The goodbye, encrypted for each remote page. An entry is missing until its encryption finishes. */
  #signals = new WeakMap<Remote, string>();

  constructor(private readonly deps: LastWordsDeps) {}

  set(message: Record<string, unknown>, remotes: Iterable<Remote>): void {
    this.#message = message;
    this.#signals = new WeakMap();
    for (const remote of remotes) this.prepare(remote);
  }

  /** Encrypts the goodbye for `remote`. Call this whenever a path to that page opens. */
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
    if (needsSignal && signal !== undefined) this.deps.relay(remote.page, signal);
    remote.circuit?.sayLastWords();
  }
}

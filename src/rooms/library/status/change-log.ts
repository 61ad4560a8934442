import type { RoomStatus } from '../contract/room-contract.ts';
import type { RoomRun } from '../common/room-run.ts';
import type { Log, LogFields, LogLevel } from './logger.ts';
import type { PeerView } from '../../../tab/mesh/mesh.ts';
import type { SignalingState } from '../../../tab/net/signaling-client.ts';
import type { ClusterStatus } from './status.ts';

/**
 * Turns changes in a tab's state into log events. It only compares state that the page already has, and sends no
 * messages and sets no timers, so enabling a logger does not change the course of a simulation.
 */
export class ChangeLog {
  /** The last logged event of each type as JSON, used to suppress duplicates. */
  readonly #said = new Map<string, string>();
  #run: RoomRun | null = null;
  #restarts = 0;
  #resent = 0;
  #peers: readonly (PeerView & { readonly name: string | null })[] = [];
  #signaling: SignalingState | null = null;
  #signalingFailures = 0;

  constructor(private readonly log: Log) {}

  update(run: RoomRun | null, { phase, message, members }: ClusterStatus): void {
    // The error for a bad backup may quote a key, so it is not logged. The caller of `createCluster` receives it.
    if (run === null || run.hasBadBackup) return;
    const former = this.#run;
    this.#run = run;
    if (former !== null && former !== run) {
      this.#resent = 0;
      this.log('info', 'This tab is restarting its node.', {
        type: 'retry',
        of: 'node',
        count: ++this.#restarts,
      });
    }
    this.#onSignaling(run.signaling);
    this.#onPeers(run.peers(), members);
    if (run.status !== null) this.#onReport(run.status);
    const level = phase === 'stopped' ? 'error' : phase === 'no-quorum' && message !== null ? 'warn' : 'info';
    this.#sayIfNew(level, message ?? `This tab’s phase is ${phase}.`, { type: 'status', phase });
  }

  #onReport({ term, leader, role, members: all, resent = 0 }: RoomStatus): void {
    const members = all.map(({ name, kind }) => ({ name, kind }));
    const list = members.map(({ name, kind }) => `${name} (${kind})`).join(', ');
    if (list !== '') this.#sayIfNew('info', `The members are ${list}.`, { type: 'membership', members });
    const message = `The leader in term ${term} is ${leader ?? 'unknown'}, and this tab’s role is ${role}.`;
    this.#sayIfNew('info', message, { type: 'election', term, leader, role });
    const count = resent - this.#resent;
    this.#resent = resent;
    if (count > 0)
      this.log('debug', 'This tab has sent unanswered commands again.', {
        type: 'retry',
        of: 'command',
        count,
      });
  }

  /**
   * Logs changes in the signaling connection. States are compared by identity, so that every failed attempt, which
   * produces a new object, is logged.
   */
  #onSignaling(signaling: SignalingState): void {
    if (signaling === this.#signaling) return;
    this.#signaling = signaling;
    const { state } = signaling;
    if (state === 'none' || state === 'connecting') return;
    this.#sayIfNew('info', `The signaling server is ${state}.`, { type: 'signaling', state });
    if (state === 'connected') this.#signalingFailures = 0;
    else
      this.log('debug', `The signaling server cannot be used: ${signaling.detail}.`, {
        type: 'retry',
        of: 'signaling',
        count: ++this.#signalingFailures,
      });
  }

  #onPeers(peers: readonly PeerView[], members: ClusterStatus['members']): void {
    const before = new Map(this.#peers.map((peer) => [peer.page, peer]));
    this.#peers = peers.map((peer) => ({
      ...peer,
      name: members.find(({ id }) => id === peer.memberId)?.name ?? before.get(peer.page)?.name ?? null,
    }));
    const say = (peer: string, name: string | null, state: PeerView['state'] | 'closed'): void =>
      this.log('info', `The link to tab ${name ?? peer} ${state === 'failed' ? 'has' : 'is'} ${state}.`, {
        type: 'connection',
        peer,
        name,
        state,
      });
    for (const { page, name, state, failures: count } of this.#peers) {
      const known = before.get(page);
      before.delete(page);
      if (state !== known?.state) say(page, name, state);
      if (state === 'failed' && count > (known?.failures ?? 0))
        this.log('debug', `This tab will try the link to tab ${name ?? page} again.`, {
          type: 'retry',
          of: 'connection',
          count,
          peer: page,
        });
    }
    for (const { page, name } of before.values()) say(page, name, 'closed');
  }

  #sayIfNew(level: LogLevel, message: string, fields: LogFields): void {
    const event = JSON.stringify([message, fields]);
    if (this.#said.get(fields.type) === event) return;
    this.#said.set(fields.type, event);
    this.log(level, message, fields);
  }
}

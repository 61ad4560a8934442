import { createHook } from 'node:async_hooks';
import { once } from 'node:events';
import type { Server as HttpServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import type { Server } from '../../signaling/server/server.ts';
import { checkIdle, levelsIn, type Level } from '../../src/sim/invariants/idle-levels.ts';
import { GUEST, guestRoom, HOST } from './guest-room.ts';
import { SignalingPeer } from './signaling-peer.ts';

const MEMBER = 'member-after-the-faults';
const PAYLOAD = 'c2VhbGVk';
const POLL_MS = 10;
const MAX_POLLS = 3000;

export interface WatchedServer {
  readonly http: HttpServer;
  readonly signaling: Server;
  /** It shares its rooms with each other such server of the test. */
  readonly hasRedis: boolean;
  isClosed: boolean;
}

/** The signaling servers of one test. After the test, they must work again, and hold nothing for the clients that have gone. */
export class ServerWatch {
  readonly #servers: { server: WatchedServer; idleListeners: number }[] = [];
  /** The timers that the servers' own code has started. */
  readonly #timers: { readonly _destroyed: boolean }[] = [];
  readonly #hook = createHook({
    init: (_id, type, _trigger, resource) => {
      if (type === 'Timeout' && isCalledByServer()) this.#timers.push(resource as never);
    },
  }).enable();

  add(server: WatchedServer): void {
    this.#servers.push({ server, idleListeners: listenersOf(server.http) });
  }

  /** Call it once the faults have ended, and the test's clients have been closed. */
  async expectIdle(): Promise<void> {
    try {
      // The clients of the test free their places first.
      expect(await this.#check(() => Promise.resolve())).toEqual([]);
      expect(await this.#check(() => this.#work())).toEqual([]);
    } finally {
      this.#hook.disable();
    }
  }

  get #running(): WatchedServer[] {
    return this.#servers.flatMap(({ server }) => (server.isClosed ? [] : server));
  }

  async #check(work: () => Promise<void>): Promise<readonly string[]> {
    let polls = 0;
    const left = await checkIdle({
      work: () => work().then(() => []),
      levels: () => this.#levels(),
      pause: () => sleep(POLL_MS, (polls += 1) < MAX_POLLS),
    });
    // A timer that a connection has left would end by itself, so the timers get no time.
    const timers = this.#timers.filter(({ _destroyed }) => !_destroyed).length;
    // A server pings its clients. With Redis, it also greets the other servers, and pings on two connections.
    const idle = this.#running.reduce((sum, { hasRedis }) => sum + (hasRedis ? 4 : 1), 0);
    return timers > idle ? [...left, `timers: ${timers}, and ${idle} when idle`] : left;
  }

  #levels(): Level[] {
    return this.#servers.flatMap(({ server, idleListeners }, at) =>
      levelsIn(`server ${at + 1}`, [
        ...Object.entries(server.signaling.levels()).map(([what, now]) => ({ what, now })),
        { what: 'listeners', now: listenersOf(server.http), idle: idleListeners },
      ]),
    );
  }

  async #work(): Promise<void> {
    for (const server of this.#running) {
      const member = await join(server, { room: MEMBER, peer: MEMBER });
      await expectDelivery(member, member);
    }
    const [first, ...others] = this.#running.filter(({ hasRedis }) => hasRedis);
    if (first === undefined) return;
    // A host and a guest fit into a room, whatever its limits are.
    for (const other of others)
      for (const [from, to] of [
        [first, other],
        [other, first],
      ] as const) {
        const host = await join(to, { ...guestRoom.asHost, peer: HOST });
        const guest = await join(from, { ...guestRoom.asGuest, peer: GUEST });
        if (!guest.peers.includes(HOST)) await guest.client.nextOf('peer-joined');
        await expectDelivery(guest, host);
        expect(await this.#check(() => Promise.resolve())).toEqual([]);
      }
  }
}

type Joined = Awaited<ReturnType<typeof join>>;

async function join({ http }: WatchedServer, place: { room: string; peer: string; key?: string }) {
  const client = new SignalingPeer((http.address() as AddressInfo).port);
  await once(client.socket, 'open');
  client.send({ type: 'join', ...place, circuits: true });
  const response = await client.next();
  if (response.type !== 'joined') expect.fail(`A join after the test has got ${JSON.stringify(response)}`);
  return { ...response, client, id: place.peer };
}

/** Sends a message and a frame, and closes both clients. */
async function expectDelivery(sender: Joined, receiver: Joined): Promise<void> {
  sender.client.send({ type: 'relay', to: receiver.id, payload: PAYLOAD });
  expect(await receiver.client.nextOf('relayed')).toMatchObject({ from: sender.id, payload: PAYLOAD });
  if (sender.circuits === true && receiver.circuits === true) {
    sender.client.sendFrame(receiver.id, 'sealed');
    expect(await receiver.client.nextOf('frame')).toMatchObject({ peer: sender.id, payload: 'sealed' });
  }
  for (const { client } of [sender, receiver]) client.socket.terminate();
}

function listenersOf(http: HttpServer): number {
  return http.eventNames().reduce((sum, event) => sum + http.listenerCount(event), 0);
}

/** Whether the caller of `setTimeout` or `setInterval` is in the folder `signaling`. */
function isCalledByServer(): boolean {
  const stack = (new Error().stack ?? '').replaceAll('\\', '/');
  return /\(node:timers:.*\n.*\/signaling\/\w+\/[\w-]+\.ts/.test(stack);
}

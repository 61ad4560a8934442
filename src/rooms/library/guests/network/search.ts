import type { Web } from '../../../../tab/net/web.ts';
import { createKeyPair, prologueOf, publicKeyOf, roomOf } from './guest-keys.ts';
import type { GuestNetworkOptions, MemberSearch } from './network.ts';
import { initiate, type Bytes } from './noise.ts';
import {
  EARLY_DATA_BIT,
  encodeOffers,
  PayloadType,
  SecureWire,
  sendPayload,
  WIRE_NUMBERS,
} from './secure-wire.ts';
import { WireRouter } from './wire-router.ts';

/** Discovers the members that listen at `address`, and lets a guest dial them. */
export function search(
  web: Web,
  address: string,
  options: GuestNetworkOptions,
  onChange: () => void,
): MemberSearch {
  const router = new WireRouter(web, { room: roomOf(address), prefix: 'guest-', onChange }, options);
  const { local, server } = router;
  let dials = 0;
  return {
    get members() {
      const ids = new Set([...local.members, ...(server?.members ?? [])]);
      return [...ids].map((id) => ({ id, isLocal: local.members.has(id) }));
    },
    get signaling() {
      return server?.state ?? 'none';
    },
    dial({ id }) {
      const carrier = server === null || local.members.has(id) ? local : server;
      const route = { carrier, peer: id, number: dials % WIRE_NUMBERS };
      dials += 1;
      const wire: GuestWire = new GuestWire(web, route, options.iceServers, () => router.remove(wire));
      router.add(wire);
      wire.shakeHands(address, options.app).catch(wire.fail);
      return wire;
    },
    close: () => router.close(),
  };
}

/** The guest's end of a wire. */
class GuestWire extends SecureWire {
  /** Receives the member's handshake response. Null when no response is expected. */
  #onAnswer: ((answer: Bytes) => void) | null = null;

  async shakeHands(address: string, app: string): Promise<void> {
    const { crypto } = this.web;
    const offers = encodeOffers({
      dataOnCarrier: this.route.carrier.allowsData,
      webRtc: this.web.hasWebRtc(),
    });
    const ephemeral = await createKeyPair(crypto);
    const exchange = (message: Bytes): Promise<Bytes> => this.#exchange(message);
    const ciphers = await initiate(
      crypto.subtle,
      prologueOf(app),
      publicKeyOf(address),
      ephemeral,
      offers,
      exchange,
    );
    this.begin(ciphers);
    const [bits = 0] = ciphers.payload;
    // Do not await after `begin`, which releases the `hello`: early requests must be older than the admission's read.
    // With `relay: false`, they wait for the direct path, because they reveal key names.
    if ((bits & EARLY_DATA_BIT) !== 0 && this.route.carrier.allowsData) this.onEarlyData();
  }

  /** Sends the first message of the handshake, and resolves with the second. */
  #exchange(message: Bytes): Promise<Bytes> {
    return new Promise((resolve) => {
      this.#onAnswer = resolve;
      if (this.isClosed || !sendPayload(this.route, PayloadType.open, message)) this.fail();
    });
  }

  override receive(type: number, body: Bytes): void {
    if (type !== PayloadType.more || this.#onAnswer === null) {
      super.receive(type, body);
      return;
    }
    this.#onAnswer(body);
    this.#onAnswer = null;
  }

  /** Always resolves to false, because only the member's end can admit a wire. */
  admit(): Promise<boolean> {
    return Promise.resolve(false);
  }

  protected onSignal(signal: string): void {
    this.connect('answerer').signal(signal);
  }
}

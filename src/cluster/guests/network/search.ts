import type { Web } from '../../net/web.ts';
import { createKeyPair, prologueOf, publicKeyOf, roomOf } from './guest-keys.ts';
import type { GuestNetworkOptions, MemberSearch } from './network.ts';
import { initiate, type Bytes } from './noise.ts';
import { Offers, Payload, SecureWire, sendPayload } from './secure-wire.ts';
import { WireRouter } from './wire-router.ts';

/** The guest's half of the network. */
export function search(
  web: Web,
  address: string,
  options: GuestNetworkOptions,
  onChange: () => void,
): MemberSearch {
  const station = new WireRouter(web, { room: roomOf(address), prefix: 'guest-', onChange }, options);
  const { local, server } = station;
  let dials = 0;
  return {
    get hosts() {
      const ids = new Set([...local.hosts, ...(server?.hosts ?? [])]);
      return [...ids].map((id) => ({ id, isLocal: local.hosts.has(id) }));
    },
    get signaling() {
      return server?.state ?? 'none';
    },
    dial({ id }) {
      const carrier = server === null || local.hosts.has(id) ? local : server;
      const route = { carrier, peer: id, number: dials++ % 256 };
      const wire: GuestWire = new GuestWire(web, route, options.iceServers, () => station.remove(wire));
      station.add(wire);
      wire.shakeHands(address, options.app).catch(wire.fail);
      return wire;
    },
    close: () => station.close(),
  };
}

class GuestWire extends SecureWire {
  #onAnswer: ((answer: Bytes) => void) | null = null;

  async shakeHands(address: string, app: string): Promise<void> {
    const { web } = this;
    const { carrier } = this.route;
    const offers = (carrier.allowsData ? Offers.dataOnCarrier : 0) + (web.hasWebRtc() ? Offers.webRtc : 0);
    const exchange = async (message: Bytes): Promise<Bytes> =>
      new Promise((resolve) => {
        this.#onAnswer = resolve;
        if (this.isClosed || !sendPayload(this.route, Payload.open, message)) this.fail();
      });
    const ephemeral = await createKeyPair(web.crypto);
    this.begin(
      await initiate(
        web.crypto.subtle,
        prologueOf(app),
        publicKeyOf(address),
        ephemeral,
        Uint8Array.of(offers),
        exchange,
      ),
    );
  }

  override receive(type: number | undefined, body: Bytes): void {
    if (type !== Payload.more || this.#onAnswer === null) {
      super.receive(type, body);
      return;
    }
    this.#onAnswer(body);
    this.#onAnswer = null;
  }

  /** Only a member admits. */
  async admit(): Promise<boolean> {
    return Promise.resolve(false);
  }

  protected onSignal(signal: string): void {
    this.connect(false).signal(signal);
  }
}

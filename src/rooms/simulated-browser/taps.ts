import type { GuestKeys, GuestNetwork, MeshHandlers, PageMesh, PathKind, Wire } from '../library/platform.ts';
import type { TabTransition } from '../../sim/common/fault-kinds.ts';
import type { Thread } from '../../sim/threads/thread.ts';

/** Receives each string that the page `member` sends to one guest. */
export type WireTap = (text: string, member: Thread) => void;

/** Hooks through which a run observes or disturbs the pages' unencrypted messages. */
export class Taps {
  /** Returns one extra delay per copy of a goodbye to deliver. An empty list drops the goodbye. */
  goodbyeDelays: () => readonly number[] = () => [0];
  /** Called for each path of the mesh that opens. `former`: the kind of the last path to that page. */
  onPath: (path: PathKind, former: PathKind | undefined) => void = () => undefined;
  /** Called for the transitions that the platform sees. */
  onTransition: (transition: TabTransition, page: Thread) => void = () => undefined;
  onGuestKeys: (guestKeys: GuestKeys) => void = () => undefined;
  /** Called when a guest dials. Null if wires are not tapped. */
  onDial: ((guest: Thread) => WireTap) | null = null;
  /** Keyed by the guest's first message, which is the only way to tell on the member's side who has dialled. */
  readonly #listeners = new Map<string, WireTap>();

  tapMesh(page: Thread, handlers: MeshHandlers, open: (handlers: MeshHandlers) => PageMesh): PageMesh {
    const paths = new Map<string, PathKind>();
    const mesh = open({
      ...handlers,
      onConnected: (other) => {
        const path = mesh.peers().find((peer) => peer.page === other)?.link?.path;
        if (path !== undefined) this.onPath(path, paths.get(other));
        if (path === 'direct' && paths.get(other) === 'server') this.onTransition('path-switch', page);
        if (path !== undefined) paths.set(other, path);
        handlers.onConnected(other);
      },
      onMessage: (from, message, link) => {
        const deliver = (): boolean => handlers.onMessage?.(from, message, link) === true;
        if (!('type' in message) || message.type !== 'goodbye') return deliver();
        for (const delayMs of this.goodbyeDelays())
          if (delayMs === 0) deliver();
          else page.after(delayMs, deliver);
        return true;
      },
    });
    return mesh;
  }

  tapGuests(page: Thread, network: GuestNetwork): GuestNetwork {
    return {
      ...network,
      createGuestKeys: async () => {
        const guestKeys = await network.createGuestKeys();
        this.onGuestKeys(guestKeys);
        return guestKeys;
      },
      listen: (guestKeys, options, onWire, onFailure) => {
        const onTappedWire = (wire: Wire): void => {
          onWire(wire);
          this.onTransition('admission', page);
          if (this.onDial !== null) this.#tapMember(page, wire);
        };
        return network.listen(guestKeys, options, onTappedWire, onFailure);
      },
      search: (...given) => {
        const search = network.search(...given);
        const dial = search.dial.bind(search);
        search.dial = (host) => this.#tapGuest(page, dial(host));
        return search;
      },
    };
  }

  #tapGuest(page: Thread, wire: Wire): Wire {
    const listener = this.onDial?.(page);
    if (listener === undefined) return wire;
    const send = wire.send.bind(wire);
    wire.send = (text) => {
      this.#listeners.set(text, listener);
      wire.send = send;
      send(text);
    };
    return wire;
  }

  #tapMember(page: Thread, wire: Wire): void {
    const { onText } = wire;
    const send = wire.send.bind(wire);
    const early: string[] = [];
    let listener: WireTap | undefined;
    wire.send = (text) => {
      if (listener === undefined) early.push(text);
      else listener(text, page);
      send(text);
    };
    wire.onText = (text) => {
      listener = this.#listeners.get(text) ?? (() => undefined);
      for (const sent of early) listener(sent, page);
      wire.onText = onText;
      onText(text);
    };
  }
}

import { assert } from '../../../core/assert.ts';
import type { LocalLinks } from '../../../node/platform.ts';
import { SimGuestNetwork } from './guest-network.ts';
import type { SimMesh } from './mesh.ts';
import { Paths, rejectsDirect, type SimPath } from './paths.ts';
import { Pipe, SimCarrier } from './pipe.ts';
import type { Thread } from './thread.ts';
import type { Span, VirtualTime } from './virtual-time.ts';

const REVIEW_MS = 200;
/** A connection closes when it has carried nothing for this long. */
const SILENCE_MS = 6000;
/** A slow network does not delay the connections within one browser. */
const LOCAL_MS: Span = [2, 20];
/** Pages that meet wait this long for WebRTC before they open a circuit. */
const HEAD_START_MS = 1200;
/** How often pages with a circuit try WebRTC. */
const RETRY_MS = 15_000;
/** A circuit stays open this long after a direct link has replaced it. */
const OVERLAP_MS = 2000;

interface Link {
  readonly id: string;
  readonly path: SimPath;
  readonly ends: readonly [SimMesh, SimMesh];
  readonly pipes: Pipe[];
  upAt: number;
  /** When the pages of a circuit try WebRTC next. */
  retryAt: number;
  isReplaced: boolean;
}

function isInRoom(one: SimMesh, other: SimMesh): boolean {
  return one.options.keys.clusterId === other.options.keys.clusterId;
}

/** The connections between all pages. They are reliable and ordered until they close, as data channels are. */
export class SimLinks {
  readonly paths = new Paths();
  readonly guests: SimGuestNetwork;
  /** The extra delay of each copy of a goodbye. An empty list loses it. */
  goodbyeDelays: () => readonly number[] = () => [0];
  /** Called for each link that opens. `former`: the path of the link that it replaces. */
  onOpen: (path: SimPath, former: SimPath | null) => void = () => undefined;
  #meshes: SimMesh[] = [];
  readonly #links = new Set<Link>();
  /** When two pages first tried to connect, by their ids. */
  readonly #metAt = new Map<string, number>();
  /** The carriers that no worker has taken yet, by link and page. */
  readonly #carriers = new Map<string, SimCarrier>();

  constructor(
    private readonly time: VirtualTime,
    private readonly delayMs: Span,
  ) {
    this.guests = new SimGuestNetwork(time, this.paths, (path) => this.#delayOn(path));
    this.#review();
  }

  add(mesh: SimMesh): SimMesh {
    this.#meshes.push(mesh);
    mesh.onBlocksChanged = () => this.#applyBlocks(mesh);
    return mesh;
  }

  /** Closes the connections of a page, or those on one path, with the data in flight. They are dialled again. */
  reset(page: Thread, only?: SimPath): void {
    for (const link of this.#links)
      if (link.ends.some((end) => end.page === page) && link.path === (only ?? link.path)) this.#close(link);
    this.guests.reset(page, only);
  }

  linksOf(worker: Thread): LocalLinks {
    return {
      connect: (link, self) => {
        const carrier = this.#carriers.get(`${link} ${self}`);
        assert(carrier !== undefined, 'a worker takes each link once');
        this.#carriers.delete(`${link} ${self}`);
        carrier.incoming.receiver = worker;
        worker.soon(() => {
          carrier.onOpen();
          carrier.incoming.flush();
        });
        return carrier;
      },
      close: () => undefined,
    };
  }

  /** A page that is told of a change waits neither for silence nor for its next attempt. */
  #applyBlocks(mesh: SimMesh): void {
    for (const link of this.#links) {
      if (!link.ends.includes(mesh)) continue;
      if (rejectsDirect(...link.ends) && link.path === 'direct') this.#close(link);
      link.retryAt = this.time.now;
    }
  }

  #review(): void {
    const { time, paths } = this;
    for (const link of this.#links) {
      if (paths.carries(link.path, ...link.ends)) link.upAt = time.now;
      const hasEnded = link.path === 'server' && !paths.keepsCircuit(...link.ends);
      if (hasEnded || time.now - link.upAt > SILENCE_MS) this.#close(link);
      for (const pipe of link.pipes) pipe.flush();
    }
    this.#meshes = this.#meshes.filter(({ page, isClosed }) => page.isAlive && !isClosed);
    const online = this.#meshes.filter((mesh) => paths.reachesServer(mesh));
    for (const [at, one] of this.#meshes.entries()) {
      const listed = online.filter((other) => other !== one && !other.hasLeftRoom && isInRoom(one, other));
      if (one.options.signalingUrl !== null)
        one.setListed(online.includes(one) ? listed.map(({ options }) => options.memberId) : null);
      for (const other of this.#meshes.slice(0, at)) {
        const isDismissed = one.dismissed.has(other.self) || other.dismissed.has(one.self);
        if (isInRoom(one, other) && !isDismissed) this.#connect(one, other);
      }
    }
    time.after(REVIEW_MS, () => this.#review());
  }

  #connect(one: SimMesh, other: SimMesh): void {
    const { now } = this.time;
    const path = this.paths.best(one, other);
    if (path === null) return;
    const pair = `${one.self} ${other.self}`;
    const metAt = this.#metAt.get(pair) ?? now;
    this.#metAt.set(pair, metAt);
    const link = [...this.#links].find(
      ({ ends, isReplaced }) => ends[0] === one && ends[1] === other && !isReplaced,
    );
    if (link === undefined) {
      if (path !== 'server' || now - metAt >= HEAD_START_MS) this.#open(one, other, path, null);
    } else if (link.path === 'server' && now >= link.retryAt) {
      link.retryAt = now + RETRY_MS;
      if (path === 'direct') this.#open(one, other, path, link);
    }
  }

  #open(one: SimMesh, other: SimMesh, path: SimPath, former: Link | null): void {
    const { time } = this;
    const times = { upAt: time.now, retryAt: time.now + RETRY_MS };
    const link: Link = {
      id: time.createId(),
      path,
      ends: [one, other],
      pipes: [],
      ...times,
      isReplaced: false,
    };
    this.#links.add(link);
    const first = this.#openEnd(link, one, other, former);
    const second = this.#openEnd(link, other, one, former);
    first.peer = second;
    second.peer = first;
    this.onOpen(path, former?.path ?? null);
    if (former === null) return;
    former.isReplaced = true;
    time.after(OVERLAP_MS, () => this.#close(former));
  }

  #openEnd(link: Link, from: SimMesh, to: SimMesh, former: Link | null): SimCarrier {
    const carrier = new SimCarrier(this.#createPipe(link));
    const control = this.#createPipe(link);
    control.receiver = to.page;
    this.#carriers.set(`${link.id} ${from.self}`, carrier);
    from.page.after(0, () =>
      from.onOpen({
        link: link.id,
        path: link.path,
        replaces: former?.id ?? null,
        other: to,
        send: (task, message) => {
          const isGoodbye = 'type' in message && message.type === 'goodbye';
          for (const delayMs of isGoodbye ? this.goodbyeDelays() : [0])
            control.send(delayMs === 0 ? task : () => to.page.after(delayMs, task));
        },
        close: () => this.#close(link),
      }),
    );
    return carrier;
  }

  #createPipe(link: Link): Pipe {
    const isUp = (): boolean => this.#links.has(link) && this.paths.carries(link.path, ...link.ends);
    const pipe = new Pipe(this.time, this.#delayOn(link.path), isUp, [
      link.ends[0].browser,
      link.ends[1].browser,
    ]);
    link.pipes.push(pipe);
    return pipe;
  }

  #delayOn(path: SimPath): Span {
    const [min, max] = this.delayMs;
    if (path === 'server') return [2 * min, 2 * max];
    return path === 'local' && min > LOCAL_MS[1] ? LOCAL_MS : this.delayMs;
  }

  #close(link: Link): void {
    if (!this.#links.delete(link)) return;
    for (const end of link.ends) end.page.after(this.time.draw(this.delayMs), () => end.onClosed(link.id));
  }
}

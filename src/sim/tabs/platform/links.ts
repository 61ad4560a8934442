import { assert } from '../../../core/assert.ts';
import type { LocalLinks } from '../../../node/platform.ts';
import type { Carrier } from '../../../transport/link.ts';
import type { SimMesh } from './mesh.ts';
import type { Thread } from './thread.ts';
import type { Span, VirtualTime } from './virtual-time.ts';

const REVIEW_MS = 200;
/** A connection is given up when it has carried nothing for this long. */
const SILENCE_MS = 6000;
/** A slow network does not delay the connections within one browser. */
const LOCAL_MS: Span = [2, 20];

/** One direction of a connection. It keeps the order, and holds data while the receiver cannot be reached. */
class Pipe {
  receiver: Thread | null = null;
  readonly #tasks: (() => void)[] = [];
  #held = 0;
  #arrivesAt = 0;

  constructor(
    private readonly time: VirtualTime,
    private readonly delayMs: Span,
    private readonly isUp: () => boolean,
  ) {}

  send(task: () => void): void {
    this.#tasks.push(task);
    this.#held += 1;
    this.flush();
  }

  flush(): void {
    const { time, receiver } = this;
    if (receiver === null || !this.isUp()) return;
    for (; this.#held > 0; this.#held -= 1) {
      this.#arrivesAt = Math.max(this.#arrivesAt, time.now + time.draw(this.delayMs));
      time.scheduler.at(this.#arrivesAt, () => receiver.run(() => this.#tasks.shift()?.()));
    }
  }
}

class SimCarrier implements Carrier {
  onOpen: () => void = () => undefined;
  onFrame: (frame: Uint8Array) => void = () => undefined;
  onClose: () => void = () => undefined;
  readonly bufferedBytes = 0;
  peer: SimCarrier = this;
  #isClosed = false;

  constructor(readonly incoming: Pipe) {}

  send(frame: Uint8Array): boolean {
    if (this.#isClosed) return false;
    const [copy, { peer }] = [frame.slice(), this];
    peer.incoming.send(() => {
      if (!peer.#isClosed) peer.onFrame(copy);
    });
    return true;
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.onClose();
  }
}

interface Link {
  readonly id: string;
  readonly ends: readonly [SimMesh, SimMesh];
  readonly pipes: Pipe[];
  upAt: number;
}

function isOnline({ browser, options }: SimMesh): boolean {
  return !browser.isOffline && options.signalingUrl !== null;
}

function isInRoom(one: SimMesh, other: SimMesh): boolean {
  return one.options.keys.clusterId === other.options.keys.clusterId;
}

function canReach(one: SimMesh, other: SimMesh): boolean {
  const isRunning = ({ page, browser, isClosed }: SimMesh): boolean =>
    page.isAlive && !isClosed && !browser.isAsleep;
  const isBlocked = one.browser.blocked.has(other.browser) || other.browser.blocked.has(one.browser);
  return (
    isRunning(one) &&
    isRunning(other) &&
    (one.browser === other.browser || (isOnline(one) && isOnline(other) && !isBlocked))
  );
}

/** The connections between all pages. They are reliable and ordered until they close, as data channels are. */
export class SimLinks {
  /** The extra delay of each copy of a goodbye. An empty list loses it. */
  goodbyeDelays: () => readonly number[] = () => [0];
  #meshes: SimMesh[] = [];
  readonly #links = new Set<Link>();
  /** The carriers that no worker has taken yet, by link and page. */
  readonly #carriers = new Map<string, SimCarrier>();

  constructor(
    private readonly time: VirtualTime,
    private readonly delayMs: Span,
  ) {
    this.#review();
  }

  add(mesh: SimMesh): SimMesh {
    this.#meshes.push(mesh);
    return mesh;
  }

  /** Closes the connections of a page, with the data in flight. They are dialled again. */
  reset(page: Thread): void {
    for (const link of this.#links) if (link.ends.some((end) => end.page === page)) this.#close(link);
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

  #review(): void {
    const { time } = this;
    for (const link of this.#links) {
      if (canReach(...link.ends)) link.upAt = time.now;
      if (time.now - link.upAt > SILENCE_MS) this.#close(link);
      for (const pipe of link.pipes) pipe.flush();
    }
    this.#meshes = this.#meshes.filter(({ page, isClosed }) => page.isAlive && !isClosed);
    const online = this.#meshes.filter(isOnline);
    for (const [at, one] of this.#meshes.entries()) {
      const listed = online.filter((other) => other !== one && !other.hasLeftRoom && isInRoom(one, other));
      if (one.options.signalingUrl !== null)
        one.setListed(isOnline(one) ? listed.map(({ options }) => options.memberId) : null);
      for (const other of this.#meshes.slice(0, at)) {
        const isDismissed = one.dismissed.has(other.self) || other.dismissed.has(one.self);
        const isWanted = isInRoom(one, other) && !isDismissed && canReach(one, other);
        if (isWanted && ![...this.#links].some(({ ends }) => ends[0] === one && ends[1] === other))
          this.#open(one, other);
      }
    }
    time.after(REVIEW_MS, () => this.#review());
  }

  #open(one: SimMesh, other: SimMesh): void {
    const { time } = this;
    const link: Link = { id: time.createId(), ends: [one, other], pipes: [], upAt: time.now };
    this.#links.add(link);
    const isLocal = one.browser === other.browser && this.delayMs[0] > LOCAL_MS[1];
    const createPipe = (): Pipe => {
      const pipe = new Pipe(
        time,
        isLocal ? LOCAL_MS : this.delayMs,
        () => this.#links.has(link) && canReach(one, other),
      );
      link.pipes.push(pipe);
      return pipe;
    };
    const openEnd = (from: SimMesh, to: SimMesh): SimCarrier => {
      const [carrier, control] = [new SimCarrier(createPipe()), createPipe()];
      control.receiver = to.page;
      this.#carriers.set(`${link.id} ${from.self}`, carrier);
      from.page.after(0, () =>
        from.onOpen({
          link: link.id,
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
    };
    const [first, second] = [openEnd(one, other), openEnd(other, one)];
    first.peer = second;
    second.peer = first;
  }

  #close(link: Link): void {
    if (!this.#links.delete(link)) return;
    for (const end of link.ends) end.page.after(this.time.draw(this.delayMs), () => end.onClosed(link.id));
  }
}

import { expose } from 'comlink';
import { resultOf, type LoadResult } from '../samples.ts';
import { closedLoop } from './closed-loop.ts';
import type { BaselineLoad, BaselinePlace, PageRequest } from './contract.ts';
import { BaselineDisk } from './disk.ts';
import { Follower } from './follower.ts';
import { FrameLink, Kind, type Frame } from './frames.ts';
import { Replication } from './replication.ts';
import { together } from './together.ts';

type Load<K extends BaselineLoad['kind']> = Extract<BaselineLoad, { kind: K }>;
type Requests = Extract<BaselineLoad, { from: string }>;

/** Handles the requests of the page. It calls `respond` for each completed one. */
type Serve = (requests: readonly PageRequest[], respond: (number: number) => void) => void;

/** One tab of the baseline: its disk, its channels and, in tab 0, the load. */
export class BaselineWorker {
  readonly #links = new Map<number, FrameLink>();
  #nextBatch = 1;
  #onFrame: (peer: number, frame: Frame) => void = () => undefined;
  #onOpen = (): void => undefined;
  #opened = Promise.resolve();
  // The page calls `start` first, which sets these two.
  private requests!: MessagePort;
  private disk!: BaselineDisk;

  async start({ room, index, tabs }: BaselinePlace, requests: MessagePort): Promise<void> {
    let missing = tabs - 1;
    this.#opened = new Promise((resolve) => {
      this.#onOpen = () => {
        missing -= 1;
        if (missing === 0) resolve();
      };
    });
    this.requests = requests;
    this.disk = await BaselineDisk.open(`baseline-${room}-${index}`);
  }

  /** Resolves once the links to all other tabs are open. */
  async untilOpen(): Promise<void> {
    await this.#opened;
  }

  addLink(peer: number, channel: RTCDataChannel): void {
    const onFrame = (frame: Frame): void =>
      peer === 0 ? follower.onFrame(frame) : this.#onFrame(peer, frame);
    const link = new FrameLink(channel, onFrame, this.#onOpen);
    const follower = new Follower(this.disk, link);
    this.#links.set(peer, link);
  }

  /** Returns null if the requests come from the page, which measures them itself. */
  async run(load: BaselineLoad): Promise<LoadResult | null> {
    try {
      switch (load.kind) {
        case 'replicate':
          return await this.#replicate(load);
        case 'round-trip':
          return await this.#roundTrip(load);
        case 'write':
          return await this.#write(load);
        case 'transfer':
          return await this.#transfer(load);
      }
    } finally {
      this.#onFrame = () => undefined;
      await this.disk.clear();
    }
  }

  async end(): Promise<void> {
    await this.disk.delete();
  }

  async #replicate(load: Requests): Promise<LoadResult | null> {
    const peers = [...this.#links.keys()];
    const replication = new Replication(this.disk, [...this.#links.values()], this.#nextBatch);
    this.#onFrame = (peer, { kind, number }) => {
      if (kind === Kind.Ack) replication.onDurable(1 + peers.indexOf(peer), number);
    };
    const serve: Serve = (requests, respond) => {
      for (const { number, command } of requests)
        replication.add({ command, onCommit: () => respond(number) });
      replication.flush();
    };
    const result = load.from === 'page' ? await this.#serve(serve) : await replicateOwn(replication, load);
    this.#nextBatch = replication.next;
    return result;
  }

  /** Serves requests of the page, which measures them itself. */
  async #serve(serve: Serve): Promise<null> {
    const respond = together<number>((numbers) => this.requests.postMessage(numbers));
    await new Promise<void>((resolve) => {
      this.requests.onmessage = ({ data: requests }: MessageEvent<readonly PageRequest[]>) => {
        if (requests.length === 0) {
          resolve();
          return;
        }
        serve(requests, respond);
      };
    });
    this.requests.onmessage = null;
    return null;
  }

  async #roundTrip({ inFlight, bytes, durationMs, from }: Requests): Promise<LoadResult | null> {
    const link = this.#links.get(1);
    if (link === undefined) throw new Error('A round trip needs two tabs.');
    if (from === 'page')
      return this.#serve((requests, respond) => {
        this.#onFrame = (_, { kind, number }) => {
          if (kind === Kind.Pong) respond(number);
        };
        for (const { number, command } of requests) link.send(Kind.Ping, number, command);
      });
    const body = new Uint8Array(bytes).fill(7);
    return closedLoop({ inFlight, durationMs }, (onDone) => {
      this.#onFrame = (_, { kind, number }) => {
        if (kind === Kind.Pong) onDone(number);
      };
      return (slot) => link.send(Kind.Ping, slot, body);
    });
  }

  async #write({ bytes, durationMs }: Load<'write'>): Promise<LoadResult> {
    const body = new Uint8Array(bytes).fill(7);
    return closedLoop(
      { inFlight: 1, durationMs },
      (onDone) => (slot) => this.disk.write(body, () => onDone(slot)),
    );
  }

  async #transfer({ bytes }: Load<'transfer'>): Promise<LoadResult> {
    const link = this.#links.get(1);
    if (link === undefined) throw new Error('A transfer needs two tabs.');
    const body = new Uint8Array(bytes).fill(7);
    const begun = performance.now();
    await new Promise<void>((resolve) => {
      this.#onFrame = (_, { kind }) => {
        if (kind === Kind.BulkAck) resolve();
      };
      link.send(Kind.Bulk, 0, body);
    });
    const elapsed = performance.now() - begun;
    return resultOf([elapsed], elapsed);
  }
}

async function replicateOwn(replication: Replication, load: Requests): Promise<LoadResult> {
  const command = new Uint8Array(load.bytes).fill(7);
  const result = closedLoop(
    load,
    (onDone) => (slot) => replication.add({ command, onCommit: () => onDone(slot) }),
  );
  // The loop has added its first requests, which form one batch.
  replication.flush();
  return result;
}

expose(new BaselineWorker());

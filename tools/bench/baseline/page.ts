import { transfer, wrap } from 'comlink';
import type { LoadResult } from '../samples.ts';
import { closedLoop } from './closed-loop.ts';
import type { BaselineApi, BaselineLoad, PageRequest } from './contract.ts';
import { connectAll } from './signaling.ts';
import { together } from './together.ts';
import type { BaselineWorker } from './worker.ts';

declare global {
  interface Window {
    baseline: BaselineApi;
  }
}

const params = new URLSearchParams(location.search);
const place = {
  room: params.get('room') ?? '',
  index: Number(params.get('index')),
  tabs: Number(params.get('tabs')),
};
const worker = wrap<BaselineWorker>(new Worker(new URL('./worker.ts', import.meta.url), { type: 'module' }));
const { port1: requests, port2 } = new MessageChannel();
const opened = connect();

window.baseline = { ready: () => opened, run, end: () => worker.end() };
document.title = `Baseline ${place.index}`;

async function connect(): Promise<number> {
  await worker.start(place, transfer(port2, [port2]));
  connectAll(place, (peer, channel) => void worker.addLink(peer, transfer(channel, [channel])));
  await worker.untilOpen();
  return performance.timeOrigin + performance.now();
}

async function run(load: BaselineLoad): Promise<LoadResult> {
  const done = worker.run(load);
  const [own, workers] = await Promise.all(['from' in load && load.from === 'page' ? ask(load) : null, done]);
  const result = own ?? workers;
  if (result === null) throw new Error('The worker has measured nothing.');
  return result;
}

/** Sends the requests from the page, so their time includes the way to the worker and back. */
async function ask(load: Extract<BaselineLoad, { from: string }>): Promise<LoadResult> {
  const post = together<PageRequest>((all) => requests.postMessage(all));
  const result = await closedLoop(load, (onDone) => {
    requests.onmessage = ({ data: numbers }: MessageEvent<readonly number[]>) => {
      numbers.forEach(onDone);
    };
    return (number) => post({ number, command: new Uint8Array(load.bytes).fill(7) });
  });
  requests.postMessage([]);
  return result;
}

import type { LoadResult } from '../samples.ts';
import { closedLoop } from './closed-loop.ts';
import type {
  BaselineApi,
  BaselineLoad,
  BaselinePlace,
  FromBaselineWorker,
  PageRequest,
  ToBaselineWorker,
} from './contract.ts';
import { connectAll } from './signaling.ts';
import { together } from './together.ts';

declare global {
  interface Window {
    baseline: BaselineApi;
  }
}

const place = placeOf(new URLSearchParams(location.search));
const worker = new Worker(new URL('./worker.ts', import.meta.url), { type: 'module' });
const { port1: requests, port2 } = new MessageChannel();
const opened = answer('open').then(() => performance.timeOrigin + performance.now());

window.baseline = { ready: () => opened, run, end };
document.title = `Baseline ${place.index}`;
void start();

async function start(): Promise<void> {
  const started = answer('started');
  tell({ type: 'start', place, requests: port2 }, [port2]);
  await started;
  connectAll(place, (peer, channel) => tell({ type: 'link', peer, channel }, [channel]));
}

async function run(load: BaselineLoad): Promise<LoadResult> {
  const done = answer('done');
  tell({ type: 'run', load });
  const own = 'from' in load && load.from === 'page' ? await ask(load) : null;
  const result = own ?? (await done).result;
  await done;
  if (result === null) throw new Error('The worker has measured nothing.');
  return result;
}

async function end(): Promise<void> {
  const ended = answer('ended');
  tell({ type: 'end' });
  await ended;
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

function tell(message: ToBaselineWorker, transfer: Transferable[] = []): void {
  worker.postMessage(message, transfer);
}

type Answer<T extends FromBaselineWorker['type']> = Extract<FromBaselineWorker, { type: T }>;

/** Resolves with the worker's next message of this type. */
async function answer<T extends FromBaselineWorker['type']>(type: T): Promise<Answer<T>> {
  return new Promise((resolve, reject) => {
    const listen = ({ data }: MessageEvent<FromBaselineWorker>): void => {
      if (data.type === type) resolve(data as Answer<T>);
      else if (data.type === 'failed') reject(new Error(data.reason));
      else return;
      worker.removeEventListener('message', listen);
    };
    worker.addEventListener('message', listen);
  });
}

function placeOf(params: URLSearchParams): BaselinePlace {
  const room = params.get('room') ?? '';
  return { room, index: Number(params.get('index')), tabs: Number(params.get('tabs')) };
}

import {
  TEST_HOOK,
  watchWorker,
  wrapWorker,
  type NodeWorker,
  type TestHook,
} from '../../library/platform.ts';
import type { AgentCalls, NodeControl, Uplink } from '../contract/contract.ts';
import { PageAgent } from '../page/agent.ts';
import {
  AGENT,
  BINDING,
  KEEPER,
  WORKER_PATH,
  type Bridge,
  type WorkerCalls,
  type WorkerMessage,
} from './bridge.ts';
import { ReportOutbox } from './outbox.ts';
import { SignalingSockets } from './signaling-sockets.ts';

// Runs in each frame before the app's scripts.

const bridge = globalThis as unknown as Bridge;
const documentId = crypto.getRandomValues(new Uint32Array(2)).join();
const isDateReal = String(Date.now).includes('[native code]');
/**
 * Returns the real time, which all pages on a machine share, even if the test fakes `Date`. If `Date` is already faked,
 * it uses the timestamp of a new `File`, which always comes from the real clock.
 */
const now = isDateReal ? Date.now.bind(Date) : (): number => new File([], '').lastModified;
const outbox = new ReportOutbox((reports) => bridge[BINDING]({ document: documentId, reports }));
const uplink: Uplink = {
  register: (member) => bridge[BINDING]({ document: documentId, member }),
  introduce: (page) => bridge[BINDING]({ document: documentId, page }),
  report: (report) => outbox.add(report),
};
const agent = new PageAgent(uplink, now, documentId);
const sockets = new SignalingSockets(
  () => uplink.introduce(documentId),
  (rule) => uplink.report({ type: 'hit', rule }),
);
sockets.install();

function startWorker(): NodeWorker {
  const worker = new Worker(new URL(WORKER_PATH, location.origin), { type: 'module', name: 'tabraft' });
  const { test } = wrapWorker<WorkerCalls>(worker) as unknown as WorkerCalls;
  const terminate = worker.terminate.bind(worker);
  /** Resolves when the worker is terminated, so that calls to it do not wait forever. */
  const ended = new Promise<void>((resolve) => {
    worker.terminate = () => {
      terminate();
      agent.workers.delete(control);
      resolve();
    };
  });
  const control: NodeControl = {
    setView: (view) => Promise.race([test.setView(view), ended]),
    act: (action) => Promise.race([test.act(action), ended]),
    flush: () => Promise.race([test.flush(), ended]),
  };
  agent.workers.add(control);
  worker.addEventListener('message', ({ data: { tabraftTest: message } }: MessageEvent<WorkerMessage>) => {
    if (message === undefined) return;
    if ('report' in message) uplink.report(message.report);
    else void uplink.register(message.member).then((registration) => test.onRegistered(registration));
  });
  return watchWorker(worker, {
    code: 'follow-message',
    text: `tabraft/playwright serves it as ${WORKER_PATH}. A Content-Security-Policy must allow that.`,
  });
}

const hook: TestHook = {
  adjust: (given) => {
    const setup = agent.withFaults(given);
    sockets.add(setup.network.signalingUrl);
    return {
      ...setup,
      ...(bridge[KEEPER] && { keeper: true }),
      platform: { ...setup.platform, startWorker, createChannel: () => outbox.createChannel() },
      onCreated: (cluster, tab) => agent.attach(cluster, tab),
    };
  },
  adjustGuestNetwork: (given, clock) => {
    const network = agent.wires.wrapGuestSide(given, clock);
    return {
      ...network,
      search: (address, options, onChange) => {
        sockets.add(options.signalingUrl);
        return network.search(address, options, onChange);
      },
    };
  },
  adjustGuest: (guest, options) => void agent.attachGuest(guest, options),
};

const calls: AgentCalls = {
  setView: (view) => {
    sockets.setView(view);
    return agent.setView(view);
  },
  act: (action) => agent.act(action),
  statuses: () => agent.statuses(),
  readBack: (cluster, keys) => agent.readBack(cluster, keys),
  reportHeldLocks: () => agent.reportHeldLocks(),
  startApart: () => agent.startApart(),
  async flush() {
    await agent.flush();
    await outbox.flush();
  },
};

Object.defineProperties(globalThis, { [TEST_HOOK]: { value: hook }, [AGENT]: { value: calls } });

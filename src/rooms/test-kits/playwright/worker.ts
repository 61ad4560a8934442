import { expose } from 'comlink';
import { wallClock } from '../../../shared/base/clock.ts';
import { createRoomWorker } from '../../library/worker/app-node.ts';
import { BROWSER_ROOM_WORKER } from '../../library/worker/platform/platform.ts';
import type { Registration } from '../contract/contract.ts';
import { TestedNode } from '../page/node.ts';
import type { WorkerCalls, WorkerMessage } from './bridge.ts';

// The worker that replaces the app's own in a test. Its faults come from its page, never from a peer.

const post = (tabraftTest: NonNullable<WorkerMessage['tabraftTest']>): void => postMessage({ tabraftTest });
let onRegistered: (registration: Registration) => void = () => undefined;

const node = new TestedNode(
  {
    register: (member) =>
      new Promise((resolve) => {
        onRegistered = resolve;
        post({ member });
      }),
    report: (report) => post({ report }),
  },
  wallClock,
);

const test: WorkerCalls['test'] = {
  onRegistered: (registration) => onRegistered(registration),
  setView: (view) => node.setView(view),
  act: (action) => node.act(action),
  flush: () => node.flush(),
};

expose({ ...createRoomWorker(BROWSER_ROOM_WORKER, node.kind), test });

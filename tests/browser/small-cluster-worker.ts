import { createRoomWorker } from '../../src/rooms/library/worker/app-node.ts';
import { BROWSER_ROOM_WORKER } from '../../src/rooms/library/worker/platform/platform.ts';
import { expose } from 'comlink';

// An app's worker whose cluster is full with two members. It is an option of tests alone.

const limits = { ...BROWSER_ROOM_WORKER.limits, maxMembers: 2 };
expose(createRoomWorker({ ...BROWSER_ROOM_WORKER, limits }));

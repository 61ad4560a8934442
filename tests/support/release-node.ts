import type { loadState } from '../../src/node/replica/load-state.ts';
import type { createReplica } from '../../src/node/replica/replica.ts';
import type { openLogStorage } from '../../src/node/storage/wal/storage.ts';
import type { MemberLink } from '../../src/node/transport/member-link.ts';
import { importRelease } from './release-import.ts';

const ENTRY = `
  export { loadState } from './src/node/replica/load-state.ts';
  export { createReplica } from './src/node/replica/replica.ts';
  export { openLogStorage } from './src/node/storage/wal/storage.ts';
  export { MemberLink } from './src/node/transport/member-link.ts';`;

export interface NodeCode {
  readonly loadState: typeof loadState;
  readonly createReplica: typeof createReplica;
  readonly openLogStorage: typeof openLogStorage;
  readonly MemberLink: typeof MemberLink;
}

let loading: Promise<unknown> | undefined;

/** Builds the node of the last release from the repository's history. */
export function loadEarlierNode(): Promise<NodeCode> {
  loading ??= importRelease('2.0.0', ENTRY);
  return loading as Promise<NodeCode>;
}

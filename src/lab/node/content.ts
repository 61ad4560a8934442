import type { KeyValueMachine } from '../../core/kv/machine.ts';
import type { Raft } from '../../core/raft/state.ts';
import { entriesAfter } from './brief-entries.ts';
import type { Content, Copy, KnownContent } from './contract.ts';
import { copyOf, lastWriteOf } from './last-write.ts';
import { newerWrite } from './newer-write.ts';

export interface ContentAnswer {
  readonly content: Content;
  readonly copy: Copy | undefined;
}

/**
 * What a node adds to its report for a page that knows `known`. If the node has a newer write than the page knows, its
 * copy is of that write's key already.
 */
export function contentOf(raft: Raft, values: KeyValueMachine, known: KnownContent): ContentAnswer {
  const lastWrite = lastWriteOf(raft, values);
  return {
    content: { entries: entriesAfter(raft.log, known.logEnd), lastWrite },
    copy: copyOf(values, newerWrite(lastWrite, known.lastWrite)),
  };
}

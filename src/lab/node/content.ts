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
 * The log content that a node adds to its report. `copy` is the node's value for the key of the newest write that
 * either the node or the page knows.
 */
export function contentOf(raft: Raft, values: KeyValueMachine, known: KnownContent): ContentAnswer {
  const lastWrite = lastWriteOf(raft, values);
  return {
    content: { entries: entriesAfter(raft, values, known.logEnd), lastWrite },
    copy: copyOf(values, newerWrite(lastWrite, known.lastWrite)),
  };
}

import { handoverQuorumOf, majorityOf } from '../../../src/core/abd/epochs.ts';
import { compareTags } from '../../../src/core/abd/register.ts';
import type { RegisterRules } from '../../../src/core/abd/rules.ts';

/**
 * The reference with which the explorer compares edited rules. No node runs this copy. To break a rule, edit
 * src/core/abd/rules.ts, which also explains each one.
 */
export const SHIPPED_REGISTER_RULES: RegisterRules = {
  quorum: majorityOf,
  writesBack: (holders, quorum) => holders < quorum,
  awaits: (sequence) => sequence,
  nextTag: (known, writer, operation) => ({ counter: (known?.counter ?? 0) + 1, writer, operation }),
  supersedes: (stored, held) => compareTags(stored, held) > 0,
  serves: (epoch, { ready, sealed }) => epoch === ready && epoch > sealed,
  sealedOnTransfer: (sealed, ended) => Math.max(sealed, ended),
  transferQuorum: handoverQuorumOf,
  nameOfResponse: (from) => from,
  carriedOver: (stored) => stored,
  isUncertain: (hasStored) => hasStored,
};

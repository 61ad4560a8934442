import * as v from 'valibot';
import { STORAGE_KEYS } from '../../../shared/base/storage-keys.ts';
import { RULE_PREFIX } from '../../consistency/common/catalog.ts';
import { isOfLesson } from '../../model/rule-prefix.ts';
import { isTransient } from '../../model/transient-rules.ts';
import { RuleEntrySchema, type RuleEntry } from './messages.ts';

const KEY = STORAGE_KEYS.labFaults.key();

const SavedSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({ clusterId: v.string(), entries: v.array(RuleEntrySchema) }),
);

/** Keeps the user's fault rules across a reload. It includes cleared rules, so that an outdated tab cannot revive them. */
export class SavedFaults {
  constructor(
    private readonly storage: Pick<Storage, 'getItem' | 'setItem'>,
    private readonly clusterId: string,
  ) {}

  load(): RuleEntry[] {
    const parsed = v.safeParse(SavedSchema, this.storage.getItem(KEY));
    return parsed.success && parsed.output.clusterId === this.clusterId ? parsed.output.entries : [];
  }

  save(entries: readonly RuleEntry[]): void {
    this.storage.setItem(
      KEY,
      JSON.stringify({ clusterId: this.clusterId, entries: entries.filter(isOfUser) }),
    );
  }
}

/**
 * Whether the user set this rule, so that it should survive a reload. Excludes rules from the configuration (version
 * 0), which may change, and those of tests and lessons, which end when their page unloads.
 */
function isOfUser({ id, version }: RuleEntry): boolean {
  return version > 0 && !isTransient(id) && !isOfLesson({ id }) && !id.startsWith(RULE_PREFIX);
}

import { toBase64Url } from '../../../shared/base/base64url.ts';
import type { KeyValueMachine } from '../../../core/kv/machine.ts';
import { ANCESTORS_KEY, isUserData } from '../../../core/kv/reserved.ts';
import { parseAncestors } from '../../contract/ancestors.ts';
import { REVISION_GAP, type Fingerprint, type LeaderSpan } from '../../contract/fingerprint.ts';
import type { RoomWorkerPlatform } from '../platform/platform.ts';
import { marksInState } from './marks.ts';
import type { ReplicaState } from './replica-state.ts';

/**
 * WebCrypto cannot hash a stream, so each chunk starts with the hash of the previous one. All releases must use this
 * size.
 */
const CHUNK_CHARS = 1024 * 1024;

interface CachedDigest {
  readonly lastWrite: number;
  readonly digest: Promise<string>;
}

/** Takes the fingerprints of replicas. It hashes a running replica again only after a write. */
export class Fingerprinter {
  readonly #digests = new WeakMap<KeyValueMachine, CachedDigest>();

  constructor(private readonly platform: Pick<RoomWorkerPlatform, 'inShortTasks' | 'sha256'>) {}

  /** Captures the state synchronously, so the caller may change it without awaiting the result. */
  async take(state: ReplicaState): Promise<Fingerprint> {
    const { values } = state;
    // The oldest cluster versions have no revisions, so any entry may be their last write.
    const lastWrite = values.hasRevisions ? values.lastWrite : state.index;
    const cached = this.#digests.get(values);
    const digest = cached?.lastWrite === lastWrite ? cached.digest : this.digestOf(values);
    this.#digests.set(values, { lastWrite, digest });
    const leaders = leadersOf(state);
    const bases = parseAncestors(values.get(ANCESTORS_KEY)).flatMap(({ content }) => content ?? []);
    return { lastWrite, leaders, bases, digest: await digest };
  }

  /** The digest that the data had at an earlier revision. Null: the state no longer has all changes since then. */
  async digestAt(values: KeyValueMachine, revision: number): Promise<string | null> {
    const changes = values.hasRevisions ? values.changesFrom(revision + 1) : null;
    if (changes === null) return null;
    return this.digestOf(values, new Map(changes.toReversed().map(({ key, previous }) => [key, previous])));
  }

  /** Hashes the user data in key order. Ephemeral keys end with their tab anyway, so they do not count. */
  async digestOf(
    values: KeyValueMachine,
    replaced: ReadonlyMap<string, string | null> = new Map(),
  ): Promise<string> {
    const { inShortTasks, sha256 } = this.platform;
    const hash = async (text: string): Promise<string> =>
      toBase64Url(new Uint8Array(await sha256(new TextEncoder().encode(text))));
    const items: { readonly key: string; readonly read: () => { value: string; owner: number } }[] = [];
    await inShortTasks(values.view().items(), ([key, read]) => {
      if (isUserData(key) && !replaced.has(key)) items.push({ key, read });
    });
    for (const [key, value] of replaced)
      if (isUserData(key) && value !== null) items.push({ key, read: () => ({ value, owner: 0 }) });
    items.sort((one, other) => (one.key < other.key ? -1 : 1));
    let chunk = '';
    for (const { key, read } of items) {
      const { value, owner } = read();
      if (owner === 0) chunk += JSON.stringify([key, value]);
      if (chunk.length >= CHUNK_CHARS) chunk = await hash(chunk);
    }
    return hash(chunk);
  }
}

/**
 * The span of log entries that each leader wrote. A span ends before the next mark, and excludes any indexes that
 * `startAnew()` skipped.
 */
function leadersOf({ values, index: lastIndex, term: lastTerm }: ReplicaState): LeaderSpan[] {
  const marks = marksInState(values, lastTerm);
  return marks.map(({ index, term, run }, at) => {
    const next = marks[at + 1];
    // A later leader without a mark runs 0.4.0 or older, and its first entry is unknown.
    const end = next === undefined ? (term === lastTerm ? lastIndex : index) : next.index - 1;
    return { term, run, lastIndex: index + ((end - index) % REVISION_GAP) };
  });
}

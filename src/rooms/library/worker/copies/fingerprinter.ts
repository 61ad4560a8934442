import { toBase64Url } from '../../../../shared/base/base64url.ts';
import type { KeyValueMachine } from '../../../../core/kv/machine.ts';
import { isUserData } from '../../../../core/kv/reserved.ts';
import { ANCESTORS_KEY } from '../../contract/room-keys.ts';
import { parseAncestors } from '../../contract/ancestors.ts';
import { REVISION_GAP, type Fingerprint, type LeaderSpan } from '../../contract/fingerprint.ts';
import type { RoomWorkerPlatform } from '../platform/platform.ts';
import { marksInState } from './marks.ts';
import type { ReplicaState } from './replica-state.ts';

/**
 * The chunk size for hashing. WebCrypto cannot hash a stream, so each chunk is prefixed with the hash of the previous
 * one. The size affects the digest, so it must be the same in all releases.
 */
const CHUNK_CHARS = 1024 * 1024;

interface CachedDigest {
  readonly lastWrite: number;
  readonly digest: Promise<string>;
}

/** Computes the fingerprints of replicas. A replica's digest is cached until its next write. */
export class Fingerprinter {
  readonly #digests = new WeakMap<KeyValueMachine, CachedDigest>();

  constructor(private readonly platform: Pick<RoomWorkerPlatform, 'inShortTasks' | 'sha256'>) {}

  /**
   * Computes a fingerprint. The state is captured synchronously, so the caller may change it before the promise
   * settles.
   */
  async take(state: ReplicaState): Promise<Fingerprint> {
    const { values } = state;
    // The oldest cluster versions do not track revisions, so assume that the last applied entry was a write.
    const lastWrite = values.hasRevisions ? values.lastWrite : state.index;
    const cached = this.#digests.get(values);
    const digest = cached?.lastWrite === lastWrite ? cached.digest : this.digestOf(values);
    this.#digests.set(values, { lastWrite, digest });
    const leaders = leadersOf(state);
    const bases = parseAncestors(values.get(ANCESTORS_KEY)).flatMap(({ content }) => content ?? []);
    return { lastWrite, leaders, bases, digest: await digest };
  }

  /**
   * Returns the digest that the data had at an earlier revision, or null if the change history no longer reaches back
   * that far.
   */
  async digestAt(values: KeyValueMachine, revision: number): Promise<string | null> {
    const changes = values.hasRevisions ? values.changesFrom(revision + 1) : null;
    if (changes === null) return null;
    return this.digestOf(values, new Map(changes.toReversed().map(({ key, previous }) => [key, previous])));
  }

  /**
   * Hashes the user data in key order. Ephemeral keys are skipped, because they disappear when their tab closes.
   * `replaced` overrides the values of some keys, with null for a missing key.
   */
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
    // If the last term has no mark, its leader ran release 0.4.0 or older, and the start of that term is unknown. The
    // last span then covers only its own mark.
    const end = next === undefined ? (term === lastTerm ? lastIndex : index) : next.index - 1;
    return { term, run, lastIndex: index + ((end - index) % REVISION_GAP) };
  });
}

import type { RegisterEffect } from '../../../core/abd/interface.ts';
import { lendEncoded } from '../../../core/common/bytes.ts';
import { writeMessage } from '../../../core/message-codec.ts';
import type { Effect } from '../../../core/raft/interface.ts';
import type { LogEntry, HeldSnapshot } from '../../../core/raft/log-entry.ts';
import type { Message } from '../../../core/message.ts';
import { TraceHash } from '../events/hash.ts';
import { toJson } from './plain.ts';

type AnyEffect = Effect | RegisterEffect;

/** The numeric code for each kind of effect in a recording. Existing codes must never be reassigned. */
export const EFFECT_CODES: Readonly<Record<AnyEffect['type'], number>> = {
  persist: 0,
  send: 1,
  apply: 2,
  snapshot: 3,
  restore: 4,
  reply: 5,
  trace: 6,
  ready: 7,
  stagePart: 8,
  loadState: 9,
  sendPart: 10,
  lost: 11,
  admit: 12,
};

/**
 * Hashes a list of effects, so that a replay can check that it produces the same ones. For speed, large data is hashed
 * only in part:
 *
 * - Sent and applied entries contribute only their index and term.
 * - A stored command contributes only its length, its start (with the session id and sequence number) and its end. The
 *   recorded input holds the whole command.
 * - A snapshot contributes only its metadata, which includes a checksum, and the start and end of its data.
 */
export function effectDigest(effects: readonly AnyEffect[]): string {
  const hash = new TraceHash();
  addEffects(hash, effects);
  return hash.digest();
}

/** Adds the effects to a hash that the caller reuses. It covers the same data as `effectDigest`. */
export function addEffects(hash: TraceHash, effects: readonly AnyEffect[]): void {
  // Use `forEach` here and below, because in unoptimized code an iterator allocates an object per element.
  effects.forEach((effect) => addEffect(hash, effect));
}

function addEffect(hash: TraceHash, effect: AnyEffect): void {
  hash.add(EFFECT_CODES[effect.type]);
  switch (effect.type) {
    case 'reply':
      addReply(hash, effect);
      return;
    case 'send':
      hash.number(effect.awaits);
      addMessage(hash, effect.message);
      return;
    case 'persist':
      if ('entries' in effect) addWrite(hash, effect);
      else hash.text(toJson(effect));
      return;
    case 'apply':
      addPlaces(hash, effect.entries);
      effect.wanted.forEach((index) => hash.number(index));
      return;
    case 'restore':
      addSnapshot(hash, effect.snapshot);
      return;
    case 'admit':
      hash.number(effect.request);
      return;
    case 'stagePart':
      hash.number(effect.offset);
      hash.ends(effect.part);
      return;
    default:
      hash.text(toJson(effect));
  }
}

function addReply(hash: TraceHash, { request, result }: Extract<AnyEffect, { type: 'reply' }>): void {
  hash.number(request);
  if (result.outcome === 'ok' && 'index' in result) {
    hash.number(result.index);
    hash.number(result.term);
    hash.bytes(result.value);
  } else hash.text(toJson(result));
}

function addMessage(hash: TraceHash, message: Message): void {
  if (message.type !== 'appendRequest') {
    lendEncoded(
      (writer) => writeMessage(writer, message),
      (bytes) => hash.bytes(bytes),
    );
    return;
  }
  const { from, to, term, prevIndex, prevTerm, commitIndex, entries } = message;
  hash.text(from);
  hash.text(to);
  for (const fact of [term, prevIndex, prevTerm, commitIndex]) hash.number(fact);
  addPlaces(hash, entries);
}

function addWrite(hash: TraceHash, effect: Extract<Effect, { type: 'persist' }>): void {
  const { entries, snapshot, ...rest } = effect;
  hash.text(JSON.stringify(rest));
  if (snapshot !== null) addSnapshot(hash, snapshot);
  addPlaces(hash, entries);
  entries.forEach(({ payload }) => {
    if (payload.kind === 'command') {
      hash.number(payload.timeMs);
      hash.ends(payload.command);
    } else hash.text(JSON.stringify(payload));
  });
}

function addSnapshot(hash: TraceHash, { metadata, data }: HeldSnapshot): void {
  hash.text(JSON.stringify(metadata));
  if (data !== null) hash.ends(data);
}

/**
 * Hashes the entries' indexes and terms. If the first and last entries have the same term, only those two are hashed,
 * because they determine the rest.
 */
function addPlaces(hash: TraceHash, entries: readonly LogEntry[]): void {
  hash.number(entries.length);
  const [first] = entries;
  const last = entries.at(-1);
  if (first === undefined || last === undefined) return;
  addPlace(hash, first);
  addPlace(hash, last);
  if (first.term !== last.term) entries.forEach((entry) => addPlace(hash, entry));
}

function addPlace(hash: TraceHash, { index, term }: LogEntry): void {
  hash.number(index);
  hash.number(term);
}

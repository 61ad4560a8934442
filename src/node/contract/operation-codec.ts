import type { Reader, Writer } from '../../core/common/bytes.ts';
import type { KeyRange } from '../../core/kv/range.ts';
import type { SessionPlace } from '../../core/session/client.ts';
import type { Failure } from '../../shared/base/results.ts';
import type { OperationCall, OperationResponse, LocksResult } from './contract.ts';
import type { ItemView } from './item-view.ts';

/**
 * Encodes calls and responses for the operation port. One message holds several, one after the other. The two ends
 * may be from different releases, so the layouts must not change (docs/internals/compatibility.md).
 */

const METHODS = [
  'locks',
  'leave',
  'transact',
  'readRegister',
  'writeRegister',
  'items',
  'capture',
  'retire',
  'invoke',
] as const;
const RESPONSES = ['written', 'queues', 'value', 'failed', 'unknown', 'bug', 'items'] as const;
const ANY_LENGTH = Number.MAX_SAFE_INTEGER;

/**
 * Encodes a call. `idleMs` is 0 for a fixed timeout. Otherwise, each time a transfer makes progress, the deadline is
 * extended to `idleMs` later. Throws if a value has the wrong type, which may leave part of the call in `writer`.
 */
export function writeCall(
  writer: Writer,
  id: number,
  call: OperationCall,
  timeoutMs: number,
  idleMs = 0,
): void {
  writer.integer(call.method === 'transact' && call.usesSideSession === true ? id + SIDE_ID_OFFSET : id);
  writer.integer(Math.ceil(timeoutMs));
  writer.integer(Math.ceil(idleMs));
  writer.byte(METHODS.indexOf(call.method));
  switch (call.method) {
    case 'locks':
    case 'leave':
    case 'retire':
      return;
    case 'capture':
      writer.bool(call.consistency === 'local');
      return;
    case 'items':
      writer.bool(call.consistency === 'local');
      writeKeys(writer, call.of);
      writer.bool(call.isUnordered === true);
      return;
    case 'transact':
      writeSession(writer, call.session);
      writer.bytes(call.command);
      writer.bool(call.needsOwner === true);
      return;
    case 'readRegister':
      writer.text(call.key);
      return;
    case 'writeRegister':
      writer.text(call.key);
      writer.textOrNull(call.value);
      return;
    case 'invoke':
      writer.text(call.f);
      writer.text(call.args);
  }
}

/** Reads a call. The caller has already read its id and its timeout. */
export function readCall(reader: Reader): OperationCall {
  const method = METHODS[reader.byte()];
  switch (method) {
    case 'locks':
    case 'leave':
    case 'retire':
      return { method };
    case 'capture':
      return { method, consistency: reader.bool() ? 'local' : 'linearizable' };
    case 'items':
      return {
        method,
        consistency: reader.bool() ? 'local' : 'linearizable',
        of: readKeys(reader),
        ...(reader.bool() && { isUnordered: true }),
      };
    case 'transact':
      return {
        method,
        session: readSession(reader),
        command: reader.bytes(ANY_LENGTH),
        needsOwner: reader.bool(),
      };
    case 'readRegister':
      return { method, key: reader.text(ANY_LENGTH) };
    case 'writeRegister':
      return { method, key: reader.text(ANY_LENGTH), value: reader.textOrNull(ANY_LENGTH) };
    case 'invoke':
      return { method, f: reader.text(ANY_LENGTH), args: reader.text(ANY_LENGTH) };
    default:
      throw new Error('The page called a method that this node does not know.');
  }
}

export function writeResponse(writer: Writer, id: number, result: OperationResponse): void {
  if ('items' in result) writeOwners(writer, result.items);
  writer.integer(id);
  if (result.outcome !== 'ok') {
    writeFailure(writer, result);
  } else if ('items' in result) {
    writer.byte(RESPONSES.indexOf('items'));
    writer.integer(result.commitIndex);
    writer.integer(result.lastIndex);
    writer.integer(result.items.length);
    for (const { key, value, revision, createdRevision, version } of result.items) {
      writer.text(key);
      writer.text(value);
      for (const number of [revision, createdRevision, version]) writer.integer(number);
    }
  } else if ('index' in result) {
    writer.byte(RESPONSES.indexOf('written'));
    writer.integer(result.index);
    writer.integer(result.term);
  } else if ('queues' in result) {
    writer.byte(RESPONSES.indexOf('queues'));
    writer.text(JSON.stringify(result));
  } else {
    writer.byte(RESPONSES.indexOf('value'));
    writer.textOrNull(result.value);
  }
}

function writeOwners(writer: Writer, items: readonly ItemView[]): void {
  if (items.every(({ owner }) => owner === undefined)) return;
  const value = JSON.stringify(items.map(({ owner, isOwn }) => ({ owner, isOwn })));
  writeResponse(writer, OWNERS_ID, { outcome: 'ok', value });
}

/** Reads the two responses that follow `OWNERS_ID`, a list of owners and a list of items, and merges them. */
export function readOwnedItems(reader: Reader): { id: number; response: OperationResponse } {
  const { value } = readResponse(reader) as { value: string };
  const owners = JSON.parse(value) as Pick<ItemView, 'owner' | 'isOwn'>[];
  const id = reader.integer();
  const response = readResponse(reader) as Extract<OperationResponse, { items: unknown }>;
  const items = response.items.map((item, at) => ({ ...item, ...owners[at] }));
  return { id, response: { ...response, items } };
}

/** Writes an error in place of a response. */
export function writeBug(writer: Writer, id: number, error: unknown): void {
  writer.integer(id);
  writer.byte(RESPONSES.indexOf('bug'));
  writer.text(String(error));
}

/** Reads a response. The caller has already read its id. */
export function readResponse(reader: Reader): OperationResponse | Error {
  const kind = RESPONSES[reader.byte()];
  switch (kind) {
    case 'written':
      return { outcome: 'ok', index: reader.integer(), term: reader.integer() };
    case 'queues':
      return JSON.parse(reader.text(ANY_LENGTH)) as LocksResult;
    case 'items': {
      const commitIndex = reader.integer();
      const lastIndex = reader.integer();
      const items: ItemView[] = [];
      for (let left = reader.integer(); left > 0; left -= 1) {
        const key = reader.text(ANY_LENGTH);
        const value = reader.text(ANY_LENGTH);
        const changed = reader.integer();
        const createdRevision = reader.integer();
        const version = reader.integer();
        items.push({ key, value, revision: changed, createdRevision, version });
      }
      return { outcome: 'ok', commitIndex, lastIndex, items };
    }
    case 'value':
      return { outcome: 'ok', value: reader.textOrNull(ANY_LENGTH) };
    case 'failed':
    case 'unknown':
      return readFailure(reader, kind);
    case 'bug':
      return new Error(reader.text(ANY_LENGTH));
    default:
      throw new Error('The node sent a kind of answer that this page does not know.');
  }
}

function writeFailure(writer: Writer, { outcome, code, reason, index = 0 }: Failure): void {
  writer.byte(RESPONSES.indexOf(outcome));
  writer.text(code);
  writer.text(reason);
  writer.integer(index);
}

function readFailure(reader: Reader, outcome: Failure['outcome']): Failure {
  const failure = { outcome, code: reader.text(ANY_LENGTH), reason: reader.text(ANY_LENGTH) };
  const index = reader.integer();
  return index === 0 ? failure : { ...failure, index };
}

function writeKeys(writer: Writer, of: readonly string[] | KeyRange): void {
  const isRange = 'limit' in of;
  writer.bool(isRange);
  if (isRange) {
    // Encode the bounds as JSON, which escapes lone surrogates. UTF-8 would replace them.
    writer.text(JSON.stringify([of.from, of.to]));
    writer.integer(of.limit);
    writer.bool(of.isReversed);
  } else {
    writer.integer(of.length);
    for (const key of of) writer.text(key);
  }
}

function readKeys(reader: Reader): readonly string[] | KeyRange {
  if (!reader.bool()) return readTexts(reader);
  const [from, to] = JSON.parse(reader.text(ANY_LENGTH)) as [string, string | null];
  return { from, to, limit: reader.integer(), isReversed: reader.bool() };
}

function writeSession(writer: Writer, session: SessionPlace | null): void {
  writer.bool(session !== null);
  if (session === null) return;
  writer.integer(session.id);
  writer.integer(session.sequence);
  writer.integer(session.lowestPending);
}

function readSession(reader: Reader): SessionPlace | null {
  if (!reader.bool()) return null;
  return { id: reader.integer(), sequence: reader.integer(), lowestPending: reader.integer() };
}

function readTexts(reader: Reader): string[] {
  const texts: string[] = [];
  for (let left = reader.integer(); left > 0; left -= 1) texts.push(reader.text(ANY_LENGTH));
  return texts;
}

/** A reserved call id. In a batch of responses, it is followed by the index and term of a `SeenWrite`. */
export const SEEN_ID = 0;
/**
 * A reserved call id. Before the worker sends a response that contains ephemeral keys, it sends an extra response with
 * this id, which lists the owner of each ephemeral key.
 */
export const OWNERS_ID = Number.MAX_SAFE_INTEGER;
/**
 * Added to a call's id to encode `usesSideSession`, because the layout of a call has no room for another field. The
 * response has the same raised id.
 */
export const SIDE_ID_OFFSET = 2 ** 48;

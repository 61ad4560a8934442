import { readRegisters, writeRegisters } from '../../../core/abd/codec.ts';
import type { Register } from '../../../core/abd/register.ts';
import { encoded, Reader } from '../../../core/common/bytes.ts';
import { crc32 } from '../../../core/raft/checksum.ts';
import { decodeStoredRegister, parsed } from '../stored.ts';
import { Packs, type PackId, type PackWrite, type RowShape } from './packs.ts';
import { checkRecord } from './records.ts';

/** A pack of registers, or a single register of a database before version 6. */
export type RegistersRecord = { readonly bytes: Uint8Array; readonly checksum: number } | Uint8Array;

const TAG_BYTES = 40;
const SHAPE: RowShape<Register> = {
  keyOf: ({ key }) => key,
  sizeOf: ({ key, value }) => key.length + TAG_BYTES + (value?.length ?? 0),
};

export function loadPacks(ids: readonly PackId[], records: readonly RegistersRecord[]): Packs<Register> {
  const stored = records.map((record, at) => {
    const id = ids[at] ?? '';
    checkRecord('registers', record);
    if (record instanceof Uint8Array) return [id, [decodeStoredRegister(String(id), record)]] as const;
    return [
      id,
      parsed('its registers cannot be decoded', () => readRegisters(new Reader(record.bytes))),
    ] as const;
  });
  return new Packs(SHAPE, stored);
}

export function putPacks(store: IDBObjectStore, { puts, deletes }: PackWrite<Register>): void {
  for (const id of deletes) store.delete(id);
  for (const [id, registers] of puts) {
    const bytes = encoded((writer) => writeRegisters(writer, registers));
    store.put({ bytes, checksum: crc32(bytes) } satisfies RegistersRecord, id);
  }
}

import { expect, it } from 'vitest';
import { Pieces, type StoredPiece } from '../../../src/storage/pieces.ts';

it('a piece that is written while another snapshot takes over is dropped, and removed later', () => {
  const pieces = new Pieces();
  const pieceOf = (digest: string): StoredPiece => ({ id: pieces.newId(), bytes: 10, digest, checksum: 1 });
  pieces.add(5, 0, pieceOf('begin'));
  const late = pieceOf('late');
  pieces.replaced(8, []);
  pieces.add(5, 10, late);
  expect(pieces.withDigest('late')).toBeNull();
  expect(pieces.obsolete(9, [])).toEqual([late.id]);
  expect(() => pieces.add(9, 10, pieceOf('stray'))).toThrow('no piece of the snapshot at 9 is stored');
});

import { Dexie, liveQuery } from 'dexie';
import { openBoard, roomName } from '../apps/board.ts';

openBoard(async (show) => {
  const database = new Dexie(roomName());
  database.version(1).stores({ notes: 'key' });
  const notes = database.table('notes');
  liveQuery(() => notes.toArray()).subscribe(show);
  return { write: (key, value) => notes.put({ key, value }) };
});

/** Chromium is moving IndexedDB to SQLite. These stages of its rollout select the back end of a new profile on disk. */
const STAGES = { LevelDB: 'UseLevelDbOnly', SQLite: 'UseSqliteForNewStores' };

export type BackEnd = keyof typeof STAGES;
export const BACK_ENDS = Object.keys(STAGES) as BackEnd[];

export function featureOf(backEnd: BackEnd): string {
  return `IdbSqliteOnDiskRollout:stage/${STAGES[backEnd]}`;
}

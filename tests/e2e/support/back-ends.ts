import { LAUNCH } from './launch.ts';

/** Chromium is moving IndexedDB to SQLite. These stages of its rollout select the back end of a new profile on disk. */
const STAGES = { LevelDB: 'UseLevelDbOnly', SQLite: 'UseSqliteForNewStores' };

export type BackEnd = keyof typeof STAGES;
export const BACK_ENDS = Object.keys(STAGES) as BackEnd[];

/** Chromium uses only the last `--enable-features`, so pass any other features here. */
export function launchWith(backEnd: BackEnd, ...features: string[]): typeof LAUNCH {
  const all = [`IdbSqliteOnDiskRollout:stage/${STAGES[backEnd]}`, ...features];
  return { ...LAUNCH, args: [...LAUNCH.args, `--enable-features=${all.join()}`] };
}

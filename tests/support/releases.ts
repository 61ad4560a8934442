/** The commits of the releases that tests build. Only the full tier builds the first two, to see them refused. */
export const RELEASE_COMMITS = {
  '0.7.0': '72e2b249',
  '0.9.0': '6fbc178d',
  '1.0.0': '2df6dd4e',
} as const;

export type Version = keyof typeof RELEASE_COMMITS;

/** The commits of the releases that tests build. The last one must share a room with this release. */
export const RELEASE_COMMITS = {
  '0.9.0': '6fbc178d',
  '1.0.0': '2df6dd4e',
  '2.0.0': '913113a3f',
} as const;

export type Version = keyof typeof RELEASE_COMMITS;

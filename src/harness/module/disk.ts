/** The stored values of one instance of a user's algorithm at one member. */
export interface Disk {
  /** Each key with its value as JSON, as they were when the disk was opened. */
  readonly rows: readonly (readonly [string, string])[];
  /** The instance that this member ran before, if that is another one and has stored values. */
  readonly replaces: string | null;
  /** Resolves once the value is durable. Writes take effect in order, including those that have failed. */
  write(key: string, json: string): Promise<void>;
  close(): void;
}

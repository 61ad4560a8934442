export interface CodeBlock {
  heading: string;
  language: string;
  /** Absent: the block has no label. */
  file?: string;
  code: string;
}
export declare function codeBlocksOf(page: string): Promise<CodeBlock[]>;

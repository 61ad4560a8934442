export type Shell = 'posix' | 'powershell' | 'cmd';
export declare function shellOf(process?: {
  readonly platform: string;
  readonly env: Readonly<Record<string, string | undefined>>;
}): Shell;
export declare function shellWord(text: string, shell?: Shell): string;
export declare function shellOption(option: string, value: string, shell?: Shell): string;

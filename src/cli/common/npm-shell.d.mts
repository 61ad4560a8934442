export declare function endWithNpmShell(command: string): void;
export declare function waitsFor(script: string, command: string): boolean;

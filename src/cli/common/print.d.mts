export declare function print(text: string): void;
export declare function printError(text: string): void;

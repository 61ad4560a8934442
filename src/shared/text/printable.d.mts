export declare function printable(text: string): string;
export declare function oneLine(text: string): string;

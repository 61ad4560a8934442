export function primaryTests(): string[];
export function secondaryTests(): string[];
export function testsOfNodeCode(): string[];

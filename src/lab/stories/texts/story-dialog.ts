export const openingTitle = 'Why consensus?';
export const missingTitle = 'Story not found';
export const pictures = 'Diagrams';
export const ruleOn = 'Rule on';
export const ruleOff = 'Rule off';
export const close = 'Close';
export const lessons = 'Go to the lessons';
export const openTab = 'Open another tab';
export const startNode = 'Run a real node';
export const linearizable = 'Linearizable: one server could give these results.';
export const notLinearizable = 'Not linearizable: no single server could give these results.';

export function progress(step: number, steps: number): string {
  return `${step} of ${steps}`;
}

export function violated(invariant: string): string {
  return `First violated invariant: “${invariant}”.`;
}

export function missing(name: string): string {
  return `There is no story named “${name}”. Available stories:`;
}

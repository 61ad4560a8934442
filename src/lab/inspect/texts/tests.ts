export const about = 'clients on all members, faults in between, and a checker that judges';
export const test = 'Test';
export const algorithm = 'Algorithm';
export const algorithmOfTest = 'Algorithm of the test';
export const seed = 'Seed';
export const seedFormat = 'An integer; empty: any';
export const anySeed = 'any';
export const seconds = 'Seconds';
export const run = 'Run test';
export const cancel = 'Cancel test';
export const cancelling = 'cancelling: what was broken is being healed';
export const progress = 'Test progress';
export const steps = 'Steps';

export function testNeeds(name: string, what: string, voters: number): string {
  return `${name}: ${what}. It needs ${voters === 1 ? 'one voter' : `${voters} voters`}.`;
}

export function progressOf(name: string): string {
  return `Progress of ${name}`;
}

export function state(name: string, seedUsed: number, now: string): string {
  return `${name}, seed ${seedUsed}: ${now}`;
}

export function countedSteps(count: number): string {
  return `Steps (${count})`;
}

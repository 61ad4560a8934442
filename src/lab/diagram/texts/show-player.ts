export const whatHappens = 'What happens';
export const back = 'Back';
export const next = 'Next';
export const play = 'Play';
export const pause = 'Pause';
export const again = 'Play again';

export const presets = 'Presets, for the members ticked here';
export const what = 'What the presets do';

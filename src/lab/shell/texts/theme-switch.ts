export const theme = 'Theme';

export const system = 'System';
export const asSystem = 'Use the system setting';
export const light = 'Light';
export const alwaysLight = 'Always light';
export const dark = 'Dark';
export const alwaysDark = 'Always dark';

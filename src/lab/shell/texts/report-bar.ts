export const lastCommand = 'Last command';
export const dismiss = 'Dismiss';

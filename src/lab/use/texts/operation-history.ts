export const lastOperations = 'Last operations';
export const nothingYet = 'Nothing has been asked of this tab yet.';

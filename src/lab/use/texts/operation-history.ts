export const lastOperations = 'Recent operations';
export const nothingYet = 'No operations in this tab yet.';

export const formerMember = 'a former member';
export const notKnown = 'The tabs that this test asked have left the cluster since, so nobody can tell.';

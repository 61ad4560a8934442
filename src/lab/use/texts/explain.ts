export const formerMember = 'a former member';
export const notKnown = 'No explanation is available because the tabs involved have left the cluster.';

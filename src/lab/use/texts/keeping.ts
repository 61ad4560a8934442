export const safari =
  'Safari deletes a site’s data after seven days without a visit. Open this page every week, or add it ' +
  'to the Home Screen or the Dock.';
export const kept = 'Storage is persistent: the browser keeps this replica until you delete it.';
export const refused =
  'The browser denied persistent storage. It is more likely to grant it if you visit this page often, bookmark it or install it.';
export const atRisk =
  'The browser may evict this replica when disk space is low. If a majority of replicas is evicted, the data is lost.';

export const ask = 'Request persistent storage';
export const askAgain = 'Request again';

/**
 * A member's identity. It is random, created together with the member's database and stored there. So a member that
 * loses its database comes back as a new one, and no voter ever forgets its vote.
 *
 * A display name is never an identity. The leader assigns it in a log entry that may never be committed, and then
 * another member can get the same name.
 */
export type MemberId = string & { readonly __brand: 'MemberId' };

/** The id of a client operation on the node that received it. Unique across that node's restarts. */
export type RequestId = number;

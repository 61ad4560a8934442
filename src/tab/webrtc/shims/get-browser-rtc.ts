/** Replaces `get-browser-rtc`, omitting the vendor prefixes that no supported browser needs. */
function getBrowserRtc(): object | null {
  return typeof RTCPeerConnection === 'undefined' ? null : globalThis;
}

export { getBrowserRtc as 'module.exports' };

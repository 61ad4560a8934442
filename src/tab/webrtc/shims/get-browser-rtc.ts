/** No supported browser needs vendor prefixes. */
function getBrowserRtc(): object | null {
  return typeof RTCPeerConnection === 'undefined' ? null : globalThis;
}

export { getBrowserRtc as 'module.exports' };

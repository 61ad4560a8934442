function withCode(error: Error, code: string): Error {
  // An assignment would throw for a DOMException, whose `code` has only a getter.
  return Object.defineProperty(error, 'code', { value: code, configurable: true });
}

export { withCode as 'module.exports' };

// With these types, TypeScript infers a command's options from their declarations.
declare module 'commander' {
  export * from '@commander-js/extra-typings';
}

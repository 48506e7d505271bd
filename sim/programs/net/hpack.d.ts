/** The package has no types. */
declare module "hpack.js" {
  interface Header {
    readonly name: string;
    readonly value: string;
    readonly incremental?: boolean;
  }
  interface Options {
    readonly table: { readonly size: number; readonly maxSize: number };
  }
  const hpack: {
    readonly compressor: {
      create(options: Options): { write(headers: readonly Header[]): void; read(): Buffer };
    };
    readonly decompressor: {
      create(options: Options): {
        write(block: Buffer): void;
        execute(): void;
        read(): Header | null;
      };
    };
  };
  export default hpack;
}

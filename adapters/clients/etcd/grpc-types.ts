/** What @grpc/proto-loader makes, as grpc-js takes it. Both are bundled, so users don't have their types. */

export interface MethodDefinition<Request, Response> {
  readonly path: string;
  readonly originalName?: string;
  readonly requestStream: boolean;
  readonly responseStream: boolean;
  readonly requestSerialize: (request: Request) => Buffer;
  readonly requestDeserialize: (bytes: Buffer) => Request;
  readonly responseSerialize: (response: Response) => Buffer;
  readonly responseDeserialize: (bytes: Buffer) => Response;
  readonly requestType: TypeDefinition;
  readonly responseType: TypeDefinition;
}

interface TypeDefinition {
  readonly format: string;
  readonly type: object;
  readonly fileDescriptorProtos: Buffer[];
}

/** Services with their methods, messages and enumerations, by their full names. */
export type PackageDefinition = Record<
  string,
  Record<string, MethodDefinition<object, object>> | TypeDefinition
>;

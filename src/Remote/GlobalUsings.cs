global using RemoteMethod = Grpc.Core.Method<byte[], byte[]>;

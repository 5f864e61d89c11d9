using System.Buffers;
using Grpc.Core;

namespace Keelson.Remote.Calls;

/// <summary>The calls of etcd's API, on encoded messages: the embedded store uses the same encoding.</summary>
internal static class RemoteMethods
{
    private static readonly Marshaller<byte[]> Encoded = new(
        static (message, context) =>
        {
            context.SetPayloadLength(message.Length);
            context.GetBufferWriter().Write(message);
            context.Complete();
        },
        static context => context.PayloadAsNewBuffer());

    public static RemoteMethod Range { get; } = Create("KV", nameof(Range));

    public static RemoteMethod Put { get; } = Create("KV", nameof(Put));

    public static RemoteMethod DeleteRange { get; } = Create("KV", nameof(DeleteRange));

    public static RemoteMethod Txn { get; } = Create("KV", nameof(Txn));

    public static RemoteMethod Compact { get; } = Create("KV", nameof(Compact));

    public static RemoteMethod LeaseGrant { get; } = Create("Lease", nameof(LeaseGrant));

    public static RemoteMethod LeaseRevoke { get; } = Create("Lease", nameof(LeaseRevoke));

    public static RemoteMethod LeaseTimeToLive { get; } = Create("Lease", nameof(LeaseTimeToLive));

    public static RemoteMethod LeaseLeases { get; } = Create("Lease", nameof(LeaseLeases));

    public static RemoteMethod Status { get; } = Create("Maintenance", nameof(Status));

    public static RemoteMethod Authenticate { get; } = Create("Auth", nameof(Authenticate));

    /// <summary>Not a unary call: etcd's grpc-proxy drops the response once the requests have ended.</summary>
    public static RemoteMethod LeaseKeepAlive { get; } =
        Create("Lease", nameof(LeaseKeepAlive), MethodType.DuplexStreaming);

    public static RemoteMethod Watch { get; } = Create("Watch", nameof(Watch), MethodType.DuplexStreaming);

    private static RemoteMethod Create(string service, string name, MethodType type = MethodType.Unary) =>
        new(type, $"etcdserverpb.{service}", name, Encoded, Encoded);
}

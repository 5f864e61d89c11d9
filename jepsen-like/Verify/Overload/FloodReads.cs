using Keelson.Bench.Load.Transport;
using Keelson.Bench.Load.Workloads;

namespace Keelson.Chaos.Overload;

/// <summary>Reads everything that the store has, again and again.</summary>
internal sealed class FloodReads : IWorkload
{
    public string Name => "read everything";

    public bool ChangesData => false;

    public int RequestBytesMax => EtcdRequest.OverheadBytesMax;

    public RpcMethod Next(int slot, Span<byte> message, out int length)
    {
        length = WriteRequest(message);
        return RpcMethod.Range;
    }

    public bool Accept(int slot, ReadOnlySpan<byte> reply) => EtcdReply.TryRange(reply, out _);

    public static int WriteRequest(Span<byte> message) =>
        EtcdRequest.List(message, "\0"u8, "\0"u8, new Page(0, 0, false));
}

using Keelson.Bench.Load.Transport;

namespace Keelson.Bench.Load.Workloads;

/// <summary>Lists one page from a random key on.</summary>
internal sealed class RandomPageWorkload(KeySpace keys) : IWorkload
{
    private readonly Random _random = new(7);

    public string Name => "list";

    public bool ChangesData => false;

    public int RequestBytesMax => (2 * keys.KeyBytes) + EtcdRequest.OverheadBytesMax;

    public RpcMethod Next(int slot, Span<byte> message, out int length)
    {
        Page page = new(WorkloadPlan.ListPageKeys, Revision: 0, CountOnly: false);
        length = EtcdRequest.List(message, keys.Key(_random.Next(keys.Count)), keys.PrefixEnd, page);
        return RpcMethod.Range;
    }

    public bool Accept(int slot, ReadOnlySpan<byte> reply) =>
        EtcdReply.TryRange(reply, out EtcdReply range)
        && range.Keys == Math.Clamp(range.Count, 1, WorkloadPlan.ListPageKeys);
}

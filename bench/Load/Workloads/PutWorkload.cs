using Keelson.Bench.Load.Transport;

namespace Keelson.Bench.Load.Workloads;

/// <summary>Single puts.</summary>
internal sealed class PutWorkload : IWorkload
{
    private readonly KeySpace _keys;
    private readonly KeyOrder _order;
    private readonly Random _random;
    private int _next;

    /// <param name="first">The first key in ascending order, or the seed of a random one.</param>
    public PutWorkload(KeySpace keys, KeyOrder order, int first = 0)
    {
        _next = first;
        _random = new Random(first);
        _keys = keys;
        _order = order;
    }

    /// <summary>The highest revision in any reply.</summary>
    public long LastRevision { get; private set; }

    public string Name => "put";

    public bool ChangesData => true;

    public int RequestBytesMax => _keys.KeyBytes + _keys.Value.Length + EtcdRequest.OverheadBytesMax;

    public RpcMethod Next(int slot, Span<byte> message, out int length)
    {
        int number = _order switch
        {
            KeyOrder.Random => _random.Next(_keys.Count),
            KeyOrder.Ascending => _next++,
            _ => 0,
        };
        // With equal values, whatever compresses them would look cheaper than it is.
        Random.Shared.NextBytes(_keys.Value);
        length = EtcdRequest.Put(message, _keys.Key(number), _keys.Value);
        return RpcMethod.Put;
    }

    public bool Accept(int slot, ReadOnlySpan<byte> reply)
    {
        bool isRead = EtcdReply.TryHeader(reply, out long revision);
        LastRevision = Math.Max(LastRevision, revision);
        return isRead;
    }
}

using Keelson.Base.Codec;
using Keelson.Bench.Load.Transport;

namespace Keelson.Bench.Load.Workloads;

/// <summary>
/// Loads a key space: transactions of as many puts as etcd takes by default (--max-txn-ops 128, --max-request-bytes).
/// </summary>
internal sealed class BatchPutWorkload : IWorkload
{
    private const int PutsMax = 128;
    private const int TargetBytes = 512 << 10;

    private readonly KeySpace _keys;
    private readonly int _putsPerTxn;
    private int _next;

    public BatchPutWorkload(KeySpace keys)
    {
        _keys = keys;
        _putsPerTxn = Math.Clamp(TargetBytes / PutBytes, 1, PutsMax);
        Calls = (keys.Count + _putsPerTxn - 1) / _putsPerTxn;
    }

    /// <summary>What every other key is attached to; 0 for nothing.</summary>
    public long Lease { get; init; }

    public string Name => "load";

    public bool ChangesData => true;

    public int RequestBytesMax => (_putsPerTxn * PutBytes) + EtcdRequest.OverheadBytesMax;

    /// <summary>How many calls load everything.</summary>
    public long Calls { get; }

    /// <summary>With tags and lengths, generously.</summary>
    private int PutBytes => _keys.KeyBytes + _keys.Value.Length + 16;

    public RpcMethod Next(int slot, Span<byte> message, out int length)
    {
        ProtoWriter writer = new(message);
        for (int count = 0; count < _putsPerTxn && _next < _keys.Count; count++)
        {
            long lease = _next % 2 == 0 ? Lease : 0;
            int put = EtcdRequest.PutBytes(_keys.KeyBytes, _keys.Value.Length, lease);
            writer.BeginMessage(2, ProtoSize.Message(2, put));
            writer.BeginMessage(2, put);
            EtcdRequest.Put(ref writer, _keys.Key(_next++), _keys.Value, lease);
        }

        length = writer.Position;
        return RpcMethod.Txn;
    }

    public bool Accept(int slot, ReadOnlySpan<byte> reply) =>
        EtcdReply.TryTxn(reply, out EtcdReply txn) && txn.Succeeded;
}

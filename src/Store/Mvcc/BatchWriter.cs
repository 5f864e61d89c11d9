using System.Buffers.Binary;
using Keelson.Base;

namespace Keelson.Store.Mvcc;

/// <summary>
/// Collects requests into a batch, which becomes the payload of one log entry. Reused; one owner at a time.
/// </summary>
internal sealed class BatchWriter(int bytesMax = BatchLayout.BatchBytesMax)
{
    private const int FirstBytes = 16 << 10;

    private byte[] _bytes = new byte[FirstBytes];
    private byte _version = BatchLayout.Version;

    public int RequestCount { get; private set; }

    /// <summary>The number of bytes written, including the header.</summary>
    public int Length { get; private set; } = BatchLayout.HeaderBytes;

    public void Clear()
    {
        // The memory for one huge request is not kept.
        if (_bytes.Length > 2 * BatchLayout.BatchBytesMax)
        {
            _bytes = new byte[FirstBytes];
        }

        RequestCount = 0;
        Length = BatchLayout.HeaderBytes;
        _version = BatchLayout.Version;
    }

    /// <summary>Whether a request of this length fits; the first one always does.</summary>
    public bool HasSpace(int requestBytes) =>
        RequestCount == 0
        || (RequestCount < BatchLayout.RequestsMax
            && Length + BatchLayout.RequestHeaderBytes + requestBytes <= bytesMax);

    public void Add(RequestKind kind, ReadOnlySpan<byte> request)
    {
        Invariant.Require(HasSpace(request.Length));
        Reserve(BatchLayout.RequestHeaderBytes + request.Length);
        Span<byte> target = _bytes.AsSpan(Length);
        BinaryPrimitives.WriteInt32LittleEndian(target[BatchLayout.RequestKindOffset..], (int)kind);
        BinaryPrimitives.WriteInt32LittleEndian(target[BatchLayout.RequestLengthOffset..], request.Length);
        request.CopyTo(target[BatchLayout.RequestHeaderBytes..]);
        Length += BatchLayout.RequestHeaderBytes + request.Length;
        RequestCount++;
        _version = Math.Max(_version, VersionOf(kind, request));
    }

    /// <summary>The batch's bytes; complete after <see cref="Finish"/>, valid until <see cref="Clear"/>.</summary>
    public ReadOnlySpan<byte> Payload => _bytes.AsSpan(0, Length);

    /// <summary>Closes the batch: writes its header. May be called again.</summary>
    public void Finish(long clusterTimeMilliseconds, BatchOrigin origin = default)
    {
        Span<byte> header = _bytes.AsSpan(0, BatchLayout.HeaderBytes);
        header.Clear();
        header[BatchLayout.VersionOffset] = _version;
        BinaryPrimitives.WriteInt32LittleEndian(header[BatchLayout.RequestCountOffset..], RequestCount);
        Stamp(header, clusterTimeMilliseconds);
        BinaryPrimitives.WriteUInt64LittleEndian(header[BatchLayout.OriginIncarnationOffset..], origin.Incarnation);
        BinaryPrimitives.WriteInt64LittleEndian(header[BatchLayout.OriginNumberOffset..], origin.Number);
    }

    /// <summary>Sets the cluster time of a finished batch, which only the leader knows.</summary>
    public static void Stamp(Span<byte> batch, long clusterTimeMilliseconds) =>
        BinaryPrimitives.WriteInt64LittleEndian(batch[BatchLayout.ClusterTimeOffset..], clusterTimeMilliseconds);

    /// <summary>The oldest batch version that supports this request.</summary>
    private static byte VersionOf(RequestKind kind, ReadOnlySpan<byte> request) => kind switch
    {
        RequestKind.Jump => BatchLayout.JumpVersion,
        RequestKind.Conditional when LeaseConditions.AreIn(request) => BatchLayout.LeaseConditionalVersion,
        RequestKind.Conditional => BatchLayout.ConditionalVersion,
        _ => BatchLayout.Version,
    };

    private void Reserve(int count)
    {
        if (Length + count <= _bytes.Length)
        {
            return;
        }

        Array.Resize(ref _bytes, Math.Max(Length + count, 2 * _bytes.Length));
    }
}

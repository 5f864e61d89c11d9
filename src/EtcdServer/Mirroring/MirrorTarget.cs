using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.EtcdServer.Mirroring;

/// <summary>
/// Writes to the target. Each transaction is conditional on the position that the previous one stored, so that none is
/// applied twice, whether after a lost response or by a second mirror.
/// </summary>
internal sealed class MirrorTarget(IKeyValueStore store, ReadOnlyMemory<byte> positionKey)
{
    private const string Name = "target";

    /// <summary>The position as it is stored; null if there is none.</summary>
    private ReadOnlyMemory<byte>? _stored;

    /// <summary>Null if no mirror has begun.</summary>
    public MirrorPosition? Position { get; private set; }

    /// <summary>The revision of the last response.</summary>
    public Revision Revision { get; private set; }

    public long Written { get; private set; }

    public MirrorAuthorship Authorship { get; } = new(store, positionKey);

    public async ValueTask LoadAsync(CancellationToken cancellationToken)
    {
        using RangeReply reply = await RangeAsync(new RangeCommand(KeyBounds.Single(positionKey)), cancellationToken);
        _stored = reply.Values is [var value] ? (ReadOnlyMemory<byte>?)value.Value.ToArray() : null;
        Position = _stored is { } text ? MirrorPosition.Parse(text.Span) : null;
    }

    /// <summary>The position of another mirror; null if there is none.</summary>
    public async ValueTask<MirrorPosition?> ReadPositionAsync(byte[] key, CancellationToken cancellationToken)
    {
        using RangeReply reply = await RangeAsync(new RangeCommand(KeyBounds.Single(key)), cancellationToken);
        return reply.Values is [var value] ? MirrorPosition.Parse(value.Value.Span) : null;
    }

    /// <summary>Takes over a position that was given, or stored elsewhere. The next write stores it here.</summary>
    public void ResumeFrom(MirrorPosition position) => Position = position;

    /// <summary>How many keys there are, positions aside.</summary>
    public async ValueTask<long> CountAsync(KeyBounds keys, CancellationToken cancellationToken)
    {
        // There are few positions, and they are in the range only if it covers all keys.
        var command = new RangeCommand(keys) { Limit = 100, KeysOnly = true };
        using RangeReply reply = await RangeAsync(command, cancellationToken);
        return reply.Count - reply.Values.Count(static value => MirrorPosition.IsKey(value.Key));
    }

    /// <summary>Makes the changes and stores the position, in one transaction.</summary>
    /// <param name="position">Is written even if it has not moved, for <see cref="Authorship"/>.</param>
    public async ValueTask WriteAsync(
        IReadOnlyList<TxnOperation> changes, MirrorPosition position, CancellationToken cancellationToken)
    {
        byte[] text = position.ToBytes();
        RpcResult<TxnReply> result = await store.TxnAsync(
            new TxnCommand
            {
                Compares = [Unchanged()],
                Success = [.. changes, new TxnOperation.Put(new PutCommand(positionKey, text))],
            },
            cancellationToken);
        TxnReply reply = result.Value ?? throw MirrorException.Of(Name, result.Status);
        if (!reply.Succeeded)
        {
            throw new MirrorException(
                "target: the position has changed; a response came late, or a second mirror writes there")
            {
                IsTransient = true,
            };
        }

        Revision = reply.Header.Revision;
        Written += changes.Count;
        (_stored, Position) = (text, position);
    }

    /// <summary>Without writes, nothing else would show that the target has been restored or emptied.</summary>
    public async ValueTask RequireUnchangedAsync(CancellationToken cancellationToken)
    {
        RpcResult<TxnReply> result = await store.TxnAsync(new() { Compares = [Unchanged()] }, cancellationToken);
        TxnReply reply = result.Value ?? throw MirrorException.Of(Name, result.Status);
        if (!reply.Succeeded || reply.Header.Revision < Revision)
        {
            throw new MirrorException("target: it has lost writes, or a second mirror writes there")
            {
                IsTransient = true,
            };
        }
    }

    /// <summary>Whether a store has the last position that was written here, at the same revision.</summary>
    public async ValueTask<bool> IsAtAsync(IKeyValueStore other, CancellationToken cancellationToken)
    {
        RpcResult<RangeReply> result = await other.RangeAsync(
            new RangeCommand(KeyBounds.Single(positionKey)), cancellationToken);
        using RangeReply? reply = result.Value;
        return reply?.Values is [var value] && value.ModRevision == Revision
            && _stored is { } text && value.Value.Span.SequenceEqual(text.Span);
    }

    private TxnCompare Unchanged() => _stored is { } text
        ? new TxnCompare(
            KeyBounds.Single(positionKey), Compare.Types.CompareTarget.Value, Compare.Types.CompareResult.Equal, 0)
        {
            Value = text,
        }
        : TxnCompare.CreateRevisionIs(positionKey, default);

    private async ValueTask<RangeReply> RangeAsync(RangeCommand command, CancellationToken cancellationToken)
    {
        RpcResult<RangeReply> result = await store.RangeAsync(command, cancellationToken);
        RangeReply reply = result.Value ?? throw MirrorException.Of(Name, result.Status);
        Revision = reply.Header.Revision;
        return reply;
    }
}

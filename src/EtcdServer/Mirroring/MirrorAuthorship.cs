using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.EtcdServer.Mirroring;

/// <summary>
/// Proves that a mirror wrote a key of the target. Each of its transactions also writes its position, so a revision is
/// the mirror's if the position changed in it.
/// </summary>
internal sealed class MirrorAuthorship(IKeyValueStore target, ReadOnlyMemory<byte> positionKey)
{
    /// <summary>The position that gave the last proof. Many keys share it.</summary>
    private StoredValue? _last;

    /// <summary>The oldest revision that the target was found to have; 0 before a read was refused.</summary>
    private Revision _oldest;

    /// <summary>
    /// False if somebody else wrote the value, and if the target no longer has the revision history to tell.
    /// </summary>
    public async ValueTask<bool> IsOwnAsync(StoredValue value, CancellationToken cancellationToken)
    {
        Revision revision = value.ModRevision;
        _last ??= (await ReadAsync(default, cancellationToken)).Position;
        if (Proves(_last, revision))
        {
            return true;
        }

        while (true)
        {
            (bool isCompacted, StoredValue? position, _) =
                await ReadAsync(revision > _oldest ? revision : _oldest, cancellationToken);
            if (!isCompacted)
            {
                _last = position ?? _last;
                return Proves(position, revision);
            }

            _oldest = await FindOldestAsync(revision, cancellationToken);
        }
    }

    /// <summary>
    /// A key's version counts its writes. If there are as many as revisions from its first write to its last, nobody
    /// else has written in between, and that still shows after a compaction.
    /// </summary>
    private static bool Proves(StoredValue? position, Revision revision)
    {
        if (position is not { CreateRevision: var first, ModRevision: var last })
        {
            return false;
        }

        bool wasAlone = position.Version == last.Value - first.Value + 1;
        return revision == first || revision == last || (wasAlone && revision > first && revision < last);
    }

    /// <summary>A search, because the refusal of a read does not name the compact revision.</summary>
    private async ValueTask<Revision> FindOldestAsync(Revision compacted, CancellationToken cancellationToken)
    {
        Revision readable = (await ReadAsync(default, cancellationToken)).Current;
        while (readable.Value - compacted.Value > 1)
        {
            var middle = new Revision(compacted.Value + ((readable.Value - compacted.Value) / 2));
            if ((await ReadAsync(middle, cancellationToken)).IsCompacted)
            {
                compacted = middle;
            }
            else
            {
                readable = middle;
            }
        }

        return readable;
    }

    private async ValueTask<(bool IsCompacted, StoredValue? Position, Revision Current)> ReadAsync(
        Revision revision, CancellationToken cancellationToken)
    {
        var command = new RangeCommand(KeyBounds.Single(positionKey)) { Revision = revision, KeysOnly = true };
        RpcResult<RangeReply> result = await target.RangeAsync(command, cancellationToken);
        if (result.Status == EtcdErrors.Compacted)
        {
            return (true, null, default);
        }

        using RangeReply reply = result.Value ?? throw MirrorException.Of("target", result.Status);
        return (false, reply.Values is [var value] ? value with { Key = positionKey } : null, reply.Header.Revision);
    }
}

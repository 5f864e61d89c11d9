using System.Collections.Immutable;
using System.Text;
using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Hub;
using Keelson.ApiServer.Logging;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Resources;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Objects.Json;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Quotas;

/// <summary>
/// The objects of a kind that set rules for their namespace, kept in memory by the hub: a write in a namespace without
/// them reads nothing. As a plugin it waits until a new one is in effect.
/// </summary>
internal sealed class NamespaceLimitsCache<T>(ObjectStorage storage, TimeProvider time, ILogger logger)
    : IObjectFollower, IAdmissionPlugin
    where T : KubernetesObject, IDescribedKind
{
    /// <summary>Changes usually arrive within milliseconds.</summary>
    private static readonly TimeSpan SettleMax = TimeSpan.FromSeconds(1);

    private static readonly StoredForm Form = new(T.Definition);

    private readonly RevisionWaiters _waiters = new(time);
    private volatile ImmutableDictionary<string, T[]> _bySpace = ImmutableDictionary<string, T[]>.Empty;
    private long _reached;

    /// <summary>In the order of their names. They are shared and must not be changed.</summary>
    public IReadOnlyList<T> In(string space) => _bySpace.GetValueOrDefault(space) ?? [];

    public async ValueTask<bool> BeginAsync(Revision revision, CancellationToken cancellation)
    {
        var all = new RangeCommand(KeyBounds.Prefix(ObjectKeys.All(T.Definition, ""))) { Revision = revision };
        ApiResult<RangeReply> read = await storage.ReadAsync(all, cancellation);
        if (!read.IsOK)
        {
            return false;
        }

        using RangeReply found = read.Value;
        _bySpace = found.Values
            .SelectMany(stored => Decode(stored.Value, stored.ModRevision, Encoding.UTF8.GetString(stored.Key.Span)))
            .GroupBy(static one => one.Metadata.Namespace)
            .ToImmutableDictionary(static space => space.Key, static space => space.ToArray());
        Reach(revision);
        return true;
    }

    public void Apply(ServedKind kind, StoreEvent happened)
    {
        if (kind.Description != T.Definition || happened.KeyText.Split('/') is not [.., var space, var name])
        {
            return;
        }

        T[] all =
        [
            .. In(space).Where(one => one.Metadata.Name != name)
                .Concat(happened.IsDelete
                    ? []
                    : Decode(happened.ObjectOf(kind).Value, happened.Revision, happened.KeyText))
                .OrderBy(static one => one.Metadata.Name, StringComparer.Ordinal),
        ];
        _bySpace = all.Length == 0 ? _bySpace.Remove(space) : _bySpace.SetItem(space, all);
        Reach(happened.Revision);
    }

    public async ValueTask SettleAsync(WriteRequest write, Revision revision)
    {
        if (write.Kind.Description == T.Definition)
        {
            await _waiters.WaitAsync(
                revision, () => new Revision(Volatile.Read(ref _reached)), SettleMax, CancellationToken.None);
        }
    }

    /// <summary>Empty if it cannot be read: the hub has to go on.</summary>
    public T[] Decode(ReadOnlyMemory<byte> stored, Revision revision, string key)
    {
        try
        {
            return [(T)Form.Decode(stored.Span, revision)];
        }
        catch (ObjectFormatException exception)
        {
            logger.LimitUnreadable(exception, key);
            return [];
        }
    }

    private void Reach(Revision revision)
    {
        Volatile.Write(ref _reached, revision.Value);
        _waiters.Release(revision);
    }
}

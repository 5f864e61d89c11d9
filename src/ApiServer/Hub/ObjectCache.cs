using System.Collections.Immutable;
using System.Text;
using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Resources;
using Keelson.ApiServer.Storage;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Hub;

/// <summary>
/// All objects of one kind, decoded, at the hub's revision; for kinds with few objects. As an admission plugin it makes
/// a write of that kind wait until the cache has it.
/// </summary>
/// <param name="storage">Has them.</param>
/// <param name="time">The clock.</param>
/// <param name="unreadable">Gets the key of each object that cannot be decoded; it counts as missing.</param>
internal sealed class ObjectCache<T>(ObjectStorage storage, TimeProvider time, Action<Exception, string> unreadable)
    : IObjectFollower, IAdmissionPlugin
    where T : KubernetesObject, IDescribedKind
{
    private static readonly StoredForm Form = new(T.Definition);

    private readonly RevisionWaiters _waiters = new(time);
    private volatile ImmutableDictionary<string, T[]> _bySpace = ImmutableDictionary<string, T[]>.Empty;
    private long _reached;

    /// <summary>Raised by the hub after each change, before writers go on. A handler must return at once.</summary>
    public event Action? Changed;

    /// <summary>How long a write waits at most. Changes usually arrive within milliseconds.</summary>
    public TimeSpan SettleMax { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>In the order of their names. They are shared and must not be changed.</summary>
    /// <param name="space">Empty for a kind without namespaces.</param>
    public IReadOnlyList<T> In(string space) => _bySpace.GetValueOrDefault(space) ?? [];

    public async ValueTask<bool> BeginAsync(Revision revision, CancellationToken cancellation)
    {
        List<T> all = [];
        var pages = new ObjectPages(storage, ObjectKeys.PrefixOf(T.Definition))
        {
            Cancellation = cancellation,
            Revision = revision,
        };
        if (await pages.VisitAsync(stored => all.AddRange(
            Decode(stored.Value, stored.ModRevision, Encoding.UTF8.GetString(stored.Key.Span)))) is not null)
        {
            return false;
        }

        _bySpace = all.GroupBy(static one => one.Metadata.Namespace)
            .ToImmutableDictionary(static space => space.Key, static space => space.ToArray());
        Reach(revision);
        return true;
    }

    public void Apply(ServedKind kind, StoreEvent happened)
    {
        if (kind.Description != T.Definition || happened.KeyText.Split('/') is not [.., var folder, var name])
        {
            return;
        }

        string space = T.Definition.IsNamespaced ? folder : "";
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
            unreadable(exception, key);
            return [];
        }
    }

    private void Reach(Revision revision)
    {
        Changed?.Invoke();
        Volatile.Write(ref _reached, revision.Value);
        _waiters.Release(revision);
    }
}

using System.Collections.Immutable;
using System.Text;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.WatchCache;
using Keelson.Etcd;
using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.Json;
using Keelson.Objects.Schemas;

namespace Keelson.ApiServer.Extensions.CustomResources;

/// <summary>
/// Keeps the served kinds in sync with the stored definitions. The watch cache only says which have changed: they can
/// be large, so they are read and compiled here, where that delays no events of other kinds.
/// </summary>
internal sealed class DefinitionCatalog(DefinitionServices services) : ICacheListener
{
    private static readonly KindDescription Kind = CustomResourceDefinition.Definition;
    private static readonly StorageCodec Codec = new(Kind);
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly SchemaCompiler _compiler = new();
    private readonly RevisionWaiters _waiters = new(services.Time);
    private readonly WakeLoop _loop = services.CreateLoop("DiscoveryController");
    private volatile ImmutableSortedDictionary<string, ServedDefinition> _all =
        ImmutableSortedDictionary.Create<string, ServedDefinition>(StringComparer.Ordinal);

    /// <summary>Names of changed definitions; null if all must be read.</summary>
    private SortedSet<string>? _changed;
    private long _wanted;
    private long _reached;

    /// <summary>Raised after the served kinds have followed a change.</summary>
    public event Action? Changed;

    /// <summary>In the order of their names.</summary>
    public IEnumerable<ServedDefinition> All => _all.Values;

    public ServedDefinition? Find(KindDescription kind) => Find($"{kind.Plural}.{kind.Group}");

    public ServedDefinition? Find(string name) => _all.GetValueOrDefault(name);

    public ValueTask<bool> BeginAsync(Revision revision, CancellationToken cancellation)
    {
        MarkChanged(name: null, revision);
        return new(true);
    }

    public void Apply(ServedKind kind, StoreEvent storeEvent)
    {
        if (kind.Description == Kind)
        {
            MarkChanged(storeEvent.KeyText[(storeEvent.KeyText.LastIndexOf('/') + 1)..], storeEvent.Revision);
        }
    }

    /// <summary>
    /// Waits until the changes that the watch cache has seen are served: a client that watches a definition learns of
    /// them as soon as the watch cache does.
    /// </summary>
    public ValueTask<bool> CatchUpAsync(CancellationToken cancellation) =>
        WaitAsync(new Revision(Volatile.Read(ref _wanted)), cancellation);

    /// <summary>Waits until a change of a definition is served; false if that takes too long.</summary>
    public ValueTask<bool> WaitAsync(Revision revision, CancellationToken cancellation) =>
        Volatile.Read(ref _reached) >= revision.Value
            ? new(true)
            : _waiters.WaitAsync(revision, () => new Revision(Volatile.Read(ref _reached)), WaitTimeout, cancellation);

    public Task RunAsync(CancellationToken stop) => _loop.RunAsync(FollowAsync, stop);

    /// <param name="name">Null for all.</param>
    private void MarkChanged(string? name, Revision revision)
    {
        lock (_lock)
        {
            if (name is null)
            {
                _changed = null;
            }

            _changed?.Add(name!);
            _wanted = Math.Max(_wanted, revision.Value);
        }

        _loop.Wake();
    }

    private async Task<bool> FollowAsync(CancellationToken stop)
    {
        SortedSet<string>? changed;
        long wanted;
        lock (_lock)
        {
            (changed, wanted, _changed) = (_changed, _wanted, new SortedSet<string>(StringComparer.Ordinal));
        }

        Dictionary<string, ServedDefinition> found = [];
        if (!await (changed is null ? ReadAllAsync(found, stop) : ReadAsync(changed, found, stop)))
        {
            lock (_lock)
            {
                _changed = null;
            }

            return false;
        }

        _all = (changed is null ? _all.Clear() : _all.RemoveRange(changed)).SetItems(found);
        services.Kinds.Change(kinds => new ServedKinds(
            kinds.All.Where(static kind => kind.Description.Custom is null).Concat(
                All.SelectMany(static definition => definition.Kinds))));
        Volatile.Write(ref _reached, wanted);
        _waiters.Release(new Revision(wanted));
        Changed?.Invoke();
        return true;
    }

    private async Task<bool> ReadAsync(
        IEnumerable<string> names, Dictionary<string, ServedDefinition> into, CancellationToken stop)
    {
        foreach (string name in names)
        {
            ApiResult<KeyResult> read = await services.Storage.ReadAsync(ObjectKeys.Of(Kind, "", name), stop);
            if (!read.IsOK)
            {
                return false;
            }

            if (read.Value.Stored is { } stored)
            {
                Add(stored, into);
            }
        }

        return true;
    }

    private async Task<bool> ReadAllAsync(Dictionary<string, ServedDefinition> into, CancellationToken stop)
    {
        var pages = new ObjectPages(services.Storage, ObjectKeys.PrefixOf(Kind)) { Cancellation = stop };
        return await pages.VisitAsync(stored => Add(stored, into)) is null;
    }

    private void Add(StoredValue stored, Dictionary<string, ServedDefinition> into)
    {
        string name = ObjectKeys.NameIn(stored.Key.Span);
        try
        {
            var definition = (CustomResourceDefinition)Codec.Decode(stored.Value.Span, stored.ModRevision);
            into[name] = ServedDefinition.Of(
                definition, stored.ModRevision, _all.GetValueOrDefault(name), _compiler, services);
        }
        catch (ObjectFormatException exception)
        {
            services.Logger.ObjectUnreadable(exception, Encoding.UTF8.GetString(stored.Key.Span));
        }
    }
}

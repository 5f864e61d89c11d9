namespace Keelson.Client.Caches;

/// <summary>
/// A cache of the objects of one kind that stays up to date, and tells handlers what changes. Get one from
/// <see cref="SharedInformers"/>.
/// </summary>
/// <remarks>
/// What a handler may rely on:
/// <list type="bullet">
/// <item>The cache is eventually consistent: it may lag behind the server, also behind the program's own writes
/// (<see cref="WaitForVersionAsync"/>). Caches of different kinds lag independently.</item>
/// <item>The cache changes first. During a call, <see cref="Lister"/> has the state that is reported or a later one.
/// </item>
/// <item>A handler gets one call at a time. Calls about one object come in order; those about different objects need
/// not come in the order of their changes.</item>
/// <item>States may be skipped, but the last one is always reported. An object that was deleted and created again may
/// appear as an update with another uid, and one that came and went while the watch was broken does not appear.</item>
/// <item>Nothing is repeated: there is no periodic resync, and a new list reports only what has changed.</item>
/// <item>Each handler has a backlog of its own, with one entry for each object. A slow handler delays neither the cache
/// nor other handlers. An exception is logged, and that call is not made again.</item>
/// </list>
/// Objects are shared with all readers: clone one before changing it.
/// </remarks>
public sealed class SharedInformer<T> : IInformer
    where T : KubernetesObject
{
    private readonly Lock _lock = new();
    private readonly InformerServices _services;
    private readonly InformerCache<T> _cache;
    private readonly Reflector<T> _reflector;
    private readonly List<HandlerFeed<T>> _feeds = [];
    private readonly List<Task> _running = [];

    /// <summary>For a view: the barrier before which the cache counts as not synced.</summary>
    private readonly long _barrier;

    private bool _isStarted;

    internal SharedInformer(ListRequest request, InformerServices services)
    {
        _services = services;
        _cache = new InformerCache<T>(services.Logger, services.DetectsChanges);
        _reflector = new Reflector<T>(services.Connection, request, _cache, services.Time, services.Logger);
    }

    private SharedInformer(SharedInformer<T> source, InformerServices services)
    {
        (_services, _cache, _reflector) = (services, source._cache, source._reflector);
        _barrier = _reflector.Barriers.Raise();
        // Start the source here: other views wait for it too, and this view may end without being started.
        ((IInformer)source).Start();
        _isStarted = true;
    }

    public ILister<T> Lister => _cache.Objects;

    /// <summary>
    /// The objects whose current state cannot be decoded. Each is logged, and <see cref="Lister"/> keeps its last good
    /// state if it had one.
    /// </summary>
    public IReadOnlyList<UndecodableObject> Undecodable => _cache.ListUndecodable();

    /// <summary>The cache has received its first complete list.</summary>
    public bool HasSynced => _cache.Version.Reached >= 0 && _reflector.Barriers.HasPassed(_barrier);

    /// <summary>
    /// The newest resourceVersion that the cache contains: whoever wrote an object of this kind finds the write here as
    /// soon as its version is reached. 0 at the beginning.
    /// </summary>
    public long ReachedVersion => HasSynced ? _cache.Version.Reached : 0;

    /// <inheritdoc cref="Reflector{T}.Failure"/>
    internal Exception? Failure => _reflector.Failure;

    internal Indexer<T> Indexer => _cache.Objects;

    /// <summary>Lets <see cref="ILister{T}.ByIndex"/> find objects by values that are computed from them.</summary>
    /// <param name="name">One name means the same function for everybody.</param>
    /// <param name="valuesOf">The function must always give the same values for the same object.</param>
    /// <exception cref="ArgumentException">The name belongs to another function.</exception>
    public void AddIndex(string name, Func<T, IEnumerable<string>> valuesOf) => _cache.Objects.AddIndex(name, valuesOf);

    /// <summary>Adds a handler. If the cache has objects already, the handler is notified of them as added.</summary>
    public void AddHandler(IObjectHandler<T> handler)
    {
        var feed = new HandlerFeed<T>(handler, _cache.Objects.Detector, _services.Logger);
        Task feeding = FeedAsync(feed);
        lock (_lock)
        {
            _feeds.Add(feed);
            _running.Add(feeding);
        }
    }

    /// <summary>Waits until the cache contains a version, such as that of the caller's own last write.</summary>
    public Task WaitForVersionAsync(long version, CancellationToken cancellation) =>
        _cache.Version.WaitAsync(version, cancellation);

    IInformer IInformer.CreateView(InformerServices services) => new SharedInformer<T>(this, services);

    void IInformer.Accept(IInformerVisitor visitor, KindDescription kind) => visitor.Visit(this, kind);

    void IInformer.Start()
    {
        lock (_lock)
        {
            if (!_isStarted)
            {
                _isStarted = true;
                _running.Add(_reflector.RunAsync(_services.Stop));
            }
        }
    }

    async Task IInformer.WaitForSyncAsync(CancellationToken cancellation)
    {
        await _reflector.Barriers.WaitAsync(_barrier, cancellation);
        await _cache.Version.WaitAsync(0, cancellation);
        foreach (HandlerFeed<T> feed in CopyOf(_feeds))
        {
            await feed.WaitForInitialAsync(cancellation);
        }
    }

    async Task IInformer.WaitForEndAsync()
    {
        foreach (Task task in CopyOf(_running))
        {
            try
            {
                await task;
            }
            catch (OperationCanceledException)
            {
                // Cancellation is their normal end.
            }
        }
    }

    private async Task FeedAsync(HandlerFeed<T> feed)
    {
        await _reflector.Barriers.WaitAsync(_barrier, _services.Stop);
        _cache.AddHandler(feed);
        try
        {
            await feed.RunAsync(_services.Stop);
        }
        finally
        {
            _cache.RemoveHandler(feed);
        }
    }

    private TItem[] CopyOf<TItem>(List<TItem> items)
    {
        lock (_lock)
        {
            return [.. items];
        }
    }
}

namespace Keelson.Client.Caches;

/// <summary>An informer of any kind of object.</summary>
internal interface IInformer
{
    /// <summary>Does nothing if the informer is running.</summary>
    void Start();

    /// <summary>Waits until the cache has synced, and all handlers added so far have received its objects.</summary>
    Task WaitForSyncAsync(CancellationToken cancellation);

    /// <summary>Waits for the end of everything that runs, after it was stopped.</summary>
    Task WaitForEndAsync();

    /// <summary>An informer with the same cache behind a new barrier, and with handlers of its own.</summary>
    IInformer CreateView(InformerServices services);

    void Accept(IInformerVisitor visitor, KindDescription kind);
}

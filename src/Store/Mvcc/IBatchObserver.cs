namespace Keelson.Store.Mvcc;

/// <summary>Sees every batch that a store applies, on the thread that applies it. It must not wait.</summary>
internal interface IBatchObserver
{
    /// <summary>The next batch follows this state. A member opens its store again when it takes another's.</summary>
    void Opened(StoreState state);

    /// <param name="state">The state after the batch.</param>
    void Applied(ReadOnlySpan<byte> batch, StoreState state);
}

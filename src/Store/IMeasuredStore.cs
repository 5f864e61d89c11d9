namespace Keelson.Store;

/// <summary>A store that can tell how full it is. A program's wrapper hides this interface.</summary>
internal interface IMeasuredStore
{
    /// <summary>A store in this process completes it at once.</summary>
    /// <exception cref="StoreException">The store is stopped, or no server responds.</exception>
    ValueTask<StoreSpace> MeasureAsync();
}

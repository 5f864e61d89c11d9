namespace Keelson.ApiServer.WatchCache;

/// <summary>
/// Replaces strings and label sets by equal ones that were seen recently, because the pods of a deployment share their
/// labels. Entries that are not seen again are dropped. Not thread-safe.
/// </summary>
internal sealed class TextPool
{
    private const int Slots = 1 << 13;

    /// <summary>Made at first use: every list and watch has a pool, and few have selectors.</summary>
    private object?[]? _recent;

    public T Intern<T>(T value)
        where T : class
    {
        ref object? slot = ref (_recent ??= new object?[Slots])[unchecked((uint)value.GetHashCode()) % Slots];
        if (slot is T known && known.Equals(value))
        {
            return known;
        }

        slot = value;
        return value;
    }
}

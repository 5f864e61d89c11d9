namespace Keelson.Etcd;

/// <summary>
/// The result of reading a range. The keys and values must not be used after it is disposed of, because their memory
/// may be reused.
/// </summary>
/// <param name="Header">Contains the current revision, even if an older one was read.</param>
/// <param name="Values">The keys with their values, in the requested order.</param>
/// <param name="More">Whether the limit excluded some keys.</param>
/// <param name="Count">The number of keys in the range, regardless of the limit.</param>
internal sealed record RangeReply(AnswerHeader Header, IReadOnlyList<StoredValue> Values, bool More, long Count)
    : IDisposable
{
    /// <summary>Releases the memory of the keys and values for reuse; null if the garbage collector frees it.</summary>
    internal Action? Release { get; init; }

    public void Dispose() => Release?.Invoke();
}

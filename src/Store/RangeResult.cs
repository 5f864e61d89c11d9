using Keelson.Base.Identity;

namespace Keelson.Store;

/// <summary>The result of reading a range.</summary>
/// <param name="Revision">The store's newest revision at the time of the read, not the requested one.</param>
/// <param name="KeyValues">The keys in the order of the query.</param>
/// <param name="Count">The number of all keys in the range, whatever the limit.</param>
/// <param name="More">Whether the limit has left out keys.</param>
public sealed record RangeResult(Revision Revision, IReadOnlyList<KeyValue> KeyValues, long Count, bool More);

namespace Keelson.ApiServer.WatchCache;

/// <summary>An object's labels in a compact array: names and values alternate, sorted by name.</summary>
internal sealed class LabelSet : IEquatable<LabelSet>
{
    public static readonly LabelSet Empty = new([]);

    private readonly string[] _pairs;

    public LabelSet(string[] pairs)
    {
        _pairs = pairs;
    }

    /// <summary>
    /// Null if there is no such label. For a handful of labels a linear search is faster than hashing.
    /// </summary>
    public string? Find(string name)
    {
        for (int index = 0; index < _pairs.Length; index += 2)
        {
            if (_pairs[index] == name)
            {
                return _pairs[index + 1];
            }
        }

        return null;
    }

    public bool Equals(LabelSet? other) => other is not null && _pairs.AsSpan().SequenceEqual(other._pairs);

    public override bool Equals(object? obj) => Equals(obj as LabelSet);

    public override int GetHashCode()
    {
        var hash = default(HashCode);
        foreach (string text in _pairs)
        {
            hash.Add(text);
        }

        return hash.ToHashCode();
    }
}

namespace Keelson.Cel.Values;

/// <summary>A map, or an object.</summary>
internal abstract class CelMap : CelValue
{
    public abstract int Count { get; }

    public abstract IEnumerable<CelValue> Keys { get; }

    public override CelType Type => CelType.AnyMap;

    public sealed override long Size => Count;

    public sealed override bool IsZero => Count == 0;

    public static CelMap Of(IEnumerable<KeyValuePair<string, CelValue>> fields)
    {
        var map = new Built();
        foreach ((string name, CelValue value) in fields)
        {
            map.Entries[new CelString(name)] = value;
        }

        return map;
    }

    /// <returns>Null if the key is missing.</returns>
    public abstract CelValue? Find(CelValue key);

    public override bool IsEqualTo(CelValue other, CostTracker tracker)
    {
        if (other is not CelMap map || map.Count != Count)
        {
            return false;
        }

        foreach (CelValue key in Keys)
        {
            tracker.Descend();
            tracker.Read(key.Size);
            if (Find(key) is not { } mine || map.Find(key) is not { } theirs || !mine.IsEqualTo(theirs, tracker))
            {
                return false;
            }
        }

        return true;
    }

    public override string ToString() => "{...}";

    public sealed class Built : CelMap
    {
        public Dictionary<CelValue, CelValue> Entries { get; } = new(KeyEquality.Instance);

        public override int Count => Entries.Count;

        public override IEnumerable<CelValue> Keys => Entries.Keys;

        public override CelValue? Find(CelValue key) => Entries.GetValueOrDefault(key);
    }
}

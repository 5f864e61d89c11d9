namespace Keelson.Cel.Functions;

/// <summary>The arguments of a call. The typed members are for operands whose type the signature guarantees.</summary>
internal readonly ref struct Operands(ReadOnlySpan<CelValue> values, CostTracker tracker, object? prepared = null)
{
    public ReadOnlySpan<CelValue> Values { get; } = values;

    public CostTracker Tracker => tracker;

    /// <summary>What the planner made of a constant operand.</summary>
    public object? Prepared => prepared;

    public int Count => Values.Length;

    public CelValue this[int index] => Values[index];

    /// <summary>Counted as read once.</summary>
    public string Text(int index)
    {
        string text = ((CelString)Values[index]).Value;
        tracker.Read(text.Length);
        return text;
    }

    public long Int(int index) => ((CelInt)Values[index]).Value;

    public CelList List(int index) => (CelList)Values[index];

    public T As<T>(int index)
        where T : CelValue => (T)Values[index];
}

namespace Keelson.Cel.Values;

internal abstract class CelList : CelValue
{
    public abstract int Count { get; }

    public sealed override CelType Type => CelType.AnyList;

    public sealed override long Size => Count;

    public sealed override bool IsZero => Count == 0;

    public IEnumerable<CelValue> Items => Enumerable.Range(0, Count).Select(index => this[index]);

    public abstract CelValue this[int index] { get; }

    public static CelList Of(IEnumerable<CelValue> items) => new Built([.. items]);

    public static CelList Of(IEnumerable<string> texts) => Of(texts.Select(static text => new CelString(text)));

    /// <summary>CEL's +.</summary>
    public virtual CelList Concat(CelList other, CostTracker tracker)
    {
        tracker.AllocateItems((long)Count + other.Count);
        return Of(Items.Concat(other.Items));
    }

    /// <returns>-1 if no item is equal to the value.</returns>
    public int IndexOf(CelValue value, CostTracker tracker)
    {
        for (int index = 0; index < Count; index++)
        {
            tracker.Work(1);
            if (this[index].IsEqualTo(value, tracker))
            {
                return index;
            }
        }

        return -1;
    }

    public override bool IsEqualTo(CelValue other, CostTracker tracker)
    {
        if (other is not CelList list || list.Count != Count)
        {
            return false;
        }

        for (int index = 0; index < Count; index++)
        {
            tracker.Descend();
            if (!this[index].IsEqualTo(list[index], tracker))
            {
                return false;
            }
        }

        return true;
    }

    public override string ToString() => "[...]";

    /// <summary>
    /// A materialized list. While a comprehension builds it, nothing else sees it, so + appends in place.
    /// </summary>
    public sealed class Built(List<CelValue> items) : CelList
    {
        public bool IsGrowing { get; set; }

        public override int Count => items.Count;

        public override CelValue this[int index] => items[index];

        public override CelList Concat(CelList other, CostTracker tracker)
        {
            if (!IsGrowing)
            {
                return base.Concat(other, tracker);
            }

            for (int index = 0; index < other.Count; index++)
            {
                items.Add(other[index]);
            }

            return this;
        }
    }
}

using Keelson.Store.Watch;

namespace Keelson.Store.Tests.Watch;

/// <summary>Every write searches the tree of ranges, so it must stay shallow.</summary>
public sealed class WatchIndexTests
{
    private const int Ranges = 200;

    [Test]
    public void GetOrAdd_RangesInEitherOrder_GiveTheSameShallowTree()
    {
        List<WatchGroup> ascending = Add(new WatchIndex(), Enumerable.Range(0, Ranges));
        List<WatchGroup> descending = Add(new WatchIndex(), Enumerable.Range(0, Ranges).Reverse());
        descending.Reverse();
        Assert.That(ascending.Max(Height), Is.LessThan(25));
        Assert.That(Shape(descending), Is.EqualTo(Shape(ascending)));
    }

    [Test]
    public void Remove_LeavesTheTreeAsIfTheRangesHadNeverBeenAdded()
    {
        var index = new WatchIndex();
        List<WatchGroup> groups = Add(index, Enumerable.Range(0, Ranges));
        List<WatchGroup> odd = [.. groups.Where(static (_, at) => at % 2 == 1)];
        odd.ForEach(index.Remove);
        List<WatchGroup> even = Add(new WatchIndex(), Enumerable.Range(0, Ranges / 2).Select(static at => 2 * at));
        Assert.That(Shape(groups.Except(odd)), Is.EqualTo(Shape(even)));
    }

    [Test]
    public void Remove_RangeThatIsGone_KeepsItsSuccessor()
    {
        var index = new WatchIndex();
        WatchGroup gone = index.GetOrAdd(RangeOf(1));
        index.Remove(gone);
        WatchGroup successor = index.GetOrAdd(RangeOf(1));
        index.Remove(gone);
        Assert.That(index.GetOrAdd(RangeOf(1)), Is.SameAs(successor));
    }

    /// <summary>A search skips a subtree that does not reach beyond its key.</summary>
    [Test]
    public void ReachesBeyond_TheExclusiveEnd_IsFalse()
    {
        WatchGroup group = new WatchIndex().GetOrAdd(RangeOf(1));
        Assert.That(group.ReachesBeyond(group.Range.Key.Span), Is.True);
        Assert.That(group.ReachesBeyond(group.Range.End.Span), Is.False);
    }

    private static WatchRange RangeOf(int number) => new($"{number:d3}/", $"{number:d3}0", WatchFilters.None, false);

    private static List<WatchGroup> Add(WatchIndex index, IEnumerable<int> numbers) =>
        [.. numbers.Select(number => index.GetOrAdd(RangeOf(number)))];

    private static int Height(WatchGroup? node) =>
        node is null ? 0 : 1 + Math.Max(Height(node.Left), Height(node.Right));

    /// <summary>The heights of the nodes in the order of their keys determine a tree.</summary>
    private static string Shape(IEnumerable<WatchGroup> groups) => string.Join(' ', groups.Select(Height));
}

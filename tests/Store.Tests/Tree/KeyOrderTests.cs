using Keelson.Store.Tree;

namespace Keelson.Store.Tests.Tree;

public sealed class KeyOrderTests
{
    /// <summary>Keys that differ late, or not at all, are rare among random ones.</summary>
    [SeededProperty(MaxTest = 2000)]
    public bool Compare_AnyKeys_OrdersThemAsTheRuntimeDoes(byte[] common, byte[] left, byte[] right)
    {
        byte[] first = [.. common, .. left];
        byte[] second = [.. common, .. right];
        return Math.Sign(KeyOrder.Compare(first, second)) == Math.Sign(first.AsSpan().SequenceCompareTo(second));
    }
}

using Keelson.Store.Requests;
using Keelson.StoreServer.Access;

namespace Keelson.StoreServer.Tests.Access;

/// <summary>
/// Ranges of permissions are compared with what they say of each of a few keys: an interval is permitted if every key
/// in it is.
/// </summary>
internal sealed class KeyRangesTests
{
    /// <summary>In order; the last one stands for all that follow.</summary>
    private static readonly string[] Keys = ["a", "a\0", "b", "b\0", "c", "c\0", "d", "d\0"];

    [SeededProperty(MaxTest = 2000)]
    public bool Ranges_Merged_ContainWhatTheyContainTogether((byte Start, byte End)[] drawn, byte start, byte end)
    {
        (int Start, int End)[] ranges = [.. drawn.Select(static pair => (At(pair.Start), At(pair.End)))
            .Where(static pair => pair.Item1 < pair.Item2)];
        var merged = new KeyRanges(ranges.Select(static pair => (Bytes(pair.Start), EndOf(pair.End))));
        int first = At(start);
        int last = At(end);
        if (first >= last)
        {
            return true;
        }

        bool expected = Enumerable.Range(first, last - first)
            .All(key => ranges.Any(range => range.Start <= key && key < range.End));
        return merged.Contain(new KeyInterval(Bytes(first), EndOf(last) ?? [0])) == expected;
    }

    [TestCase("b", true)]
    [TestCase("b\0", false)]
    [TestCase("a", false)]
    public void SingleKey_ContainsItselfAlone(string key, bool expected)
    {
        var ranges = new KeyRanges([("b"u8.ToArray(), "b\0"u8.ToArray())]);
        Assert.That(
            ranges.Contain(new KeyInterval(System.Text.Encoding.UTF8.GetBytes(key), default)), Is.EqualTo(expected));
    }

    private static int At(byte drawn) => drawn % (Keys.Length + 1);

    private static byte[] Bytes(int index) => System.Text.Encoding.UTF8.GetBytes(Keys[index]);

    private static byte[]? EndOf(int index) => index == Keys.Length ? null : Bytes(index);
}

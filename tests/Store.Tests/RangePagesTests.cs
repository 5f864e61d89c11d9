namespace Keelson.Store.Tests;

/// <summary>How many keys a streamed range reads at once.</summary>
public sealed class RangePagesTests
{
    [TestCase(16, 8_000, 32, Description = "256 KiB of values")]
    [TestCase(16, 1 << 20, 1, Description = "large values come one at a time")]
    [TestCase(16, 100, 64, Description = "large values may come behind small ones")]
    public void NextSize_AfterAPage_FillsABufferNotMore(int count, int valueBytes, int expected)
    {
        KeyValue found = new() { Key = "1234", Value = new byte[valueBytes] };
        Assert.That(RangePages.NextSize([.. Enumerable.Repeat(found, count)]), Is.EqualTo(expected));
    }
}

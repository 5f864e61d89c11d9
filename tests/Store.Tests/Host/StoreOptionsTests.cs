namespace Keelson.Store.Tests.Host;

/// <summary>Goal: sizes with which a store could not work are refused before it opens.</summary>
public sealed class StoreOptionsTests
{
    [Test]
    public void Open_WithSeveralWrongSizes_NamesThemAll()
    {
        var options = new StoreOptions
        {
            LogSegmentBytes = 4097,
            WaitingBytesMax = 1,
            TreeCacheBytesMax = 0,
            HistoryFilesMax = 0,
        };
        string directory = Directory.CreateTempSubdirectory("keelson-test-").FullName;
        try
        {
            string message = Assert.Throws<ArgumentException>(() => KeyValueStore.Open(directory, options))!.Message;
            Assert.That(
                message,
                Does.Contain("LogSegmentBytes is 4097").And.Contain("WaitingBytesMax").And.Contain("cache sizes")
                    .And.Contain("HistoryFilesMax"));
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }
}

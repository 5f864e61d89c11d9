using System.Text;
using Keelson.EtcdServer.Logging;

namespace Keelson.StoreServer.Tests;

/// <summary>Goal: each line gets one priority, however it is cut into writes.</summary>
internal sealed class JournalLinesTests
{
    /// <param name="writes">With | between them.</param>
    /// <param name="expected">What the journal gets.</param>
    [TestCase("{\"level\":\"debug\"}\n|{\"level\":\"warn\"}\n", "<7>{\"level\":\"debug\"}\n<4>{\"level\":\"warn\"}\n")]
    [TestCase("now\terror\tx\n|now\tfatal\tx\n", "<3>now\terror\tx\n<2>now\tfatal\tx\n")]
    [TestCase("did not |start\nsee| above\n", "<4>did not start\n<4>see above\n")]
    public void Writes_AreMarked(string writes, string expected)
    {
        var journal = new JournalLines();
        Assert.That(
            string.Concat(
                writes.Split('|').Select(item => Encoding.UTF8.GetString(journal.Mark(Encoding.UTF8.GetBytes(item))))),
            Is.EqualTo(expected));
    }
}

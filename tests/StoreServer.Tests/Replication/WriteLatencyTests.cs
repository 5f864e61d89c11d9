using Keelson.Base.Identity;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Tests.Replication;

/// <summary>A leader hands over for a slow disk only when that helps, and seldom.</summary>
public sealed class WriteLatencyTests
{
    private WriteLatency _latency = null!;
    private LogIndex _last;
    private long _now;

    [SetUp]
    public void SetUp() => _latency = new WriteLatency();

    [TestCase(700, 5, true, true)]
    [TestCase(700, 300, true, false, Description = "the others are slow too")]
    [TestCase(90, 1, false, false, Description = "slower, but fast enough")]
    public void Leader_ByItsAndTheOthersMilliseconds_HandsOver(int own, int others, bool isSlow, bool handsOver)
    {
        Assert.That(Write(term: 1, seconds: 4, own, others), Is.Zero);
        Assert.That(Write(term: 1, seconds: 20, own, others), Is.EqualTo(handsOver ? 1 : 0));
        Assert.That(_latency.IsSlow, Is.EqualTo(isSlow));
    }

    [Test]
    public void Leader_WithOneHiccup_Stays() =>
        Assert.That(Write(term: 1, seconds: 5, own: 5000, others: 1) + Write(1, 20, own: 1, others: 1), Is.Zero);

    [Test]
    public void Leader_ThatIsElectedAgain_StaysForTenMinutes()
    {
        Assert.That(Write(term: 1, seconds: 6, own: 700, others: 5), Is.EqualTo(1));
        Assert.That(Write(term: 3, seconds: 590, own: 700, others: 5), Is.Zero);
        Assert.That(Write(term: 3, seconds: 20, own: 700, others: 5), Is.EqualTo(1));
    }

    /// <summary>Returns the number of handovers.</summary>
    private int Write(int term, int seconds, int own, int others)
    {
        int handovers = 0;
        for (long end = _now + (1000 * seconds); _now < end;)
        {
            _last = _last.Next;
            _latency.Begin(_last, new Term(term), _now);
            _latency.Observe(_last.Previous, _last, _now + others);
            _latency.Observe(_last, _last, _now += own);
            handovers += _latency.TakeHandover(new Term(term), _now) ? 1 : 0;
        }

        return handovers;
    }
}

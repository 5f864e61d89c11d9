using Keelson.Network.Routes;

namespace Keelson.Network.Tests.Routes;

/// <summary>Goal: a search finds exactly what a path carries, and neither loss nor silence lowers the MTU.</summary>
public sealed class MtuSearchTests
{
    private const int Floor = 576, Link = 1450;

    [TestCase(null, 1500, 1450, 1)]
    [TestCase(null, 1449, 1449, 15)]
    [TestCase(null, 1350, 1350, 30)]
    [TestCase(null, 576, 576, 35)]
    [TestCase(1350, 1350, 1350, 4)]
    [TestCase(1350, 1500, 1450, 3)]
    [TestCase(1350, 1400, 1400, 25)]
    [TestCase(1350, 1200, 1200, 35)]
    [TestCase(9000, 1500, 1450, 1)]
    public void Search_FindsThePathsMtu(int? known, int path, int expected, int probesMax)
    {
        var search = new MtuSearch(Floor, Link, known);

        int probes = Run(search, size => size <= path);

        Assert.That((search.Mtu, search.IsTooNarrow), Is.EqualTo((expected, false)));
        Assert.That(probes, Is.LessThanOrEqualTo(probesMax));
        Assert.That(search.DueAt, Is.EqualTo(DateTimeOffset.UnixEpoch + MtuSearch.Period));
    }

    [Test]
    public void TwoLosses_ProveNothing()
    {
        var search = new MtuSearch(Floor, Link, null);
        int sent = 0;

        Run(search, _ => ++sent > 2);

        Assert.That(search.Mtu, Is.EqualTo(Link));
    }

    [Test]
    public void SilentPeer_KeepsItsMtu_AndIsAskedAgainSoon()
    {
        var search = new MtuSearch(Floor, Link, 1350);

        Run(search, static _ => false, passesSmall: false);

        Assert.That((search.Mtu, search.IsTooNarrow), Is.EqualTo((1350, false)));
        Assert.That(search.DueAt, Is.LessThan(DateTimeOffset.UnixEpoch + MtuSearch.Period));
    }

    [Test]
    public void Path_BelowTheLeastMtu_IsReported()
    {
        var search = new MtuSearch(Floor, Link, null);

        Run(search, static size => size < Floor);

        Assert.That((search.Mtu, search.IsTooNarrow), Is.EqualTo((Link, true)));
    }

    /// <summary>Returns the number of large probes.</summary>
    private static int Run(MtuSearch search, Predicate<int> passes, bool passesSmall = true)
    {
        DateTimeOffset now = DateTimeOffset.UnixEpoch;
        int probes = 0;
        for (; search.TakeProbe(now) is { } size; probes++)
        {
            if (passes(size))
            {
                search.Pass(size, now);
            }

            if (passesSmall)
            {
                search.PassSmall(size, now);
            }
        }

        return probes;
    }
}

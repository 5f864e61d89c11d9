using Keelson.ApiServer.FlowControl;
using Keelson.Validation.Cluster;

namespace Keelson.ApiServer.Tests.FlowControl;

/// <summary>Goal: a level keeps its seats, a flow gets its share, and no seat idles without need.</summary>
public sealed class SeatTableTests
{
    private static readonly LevelLimits Twelve = new(12, 0, 0) { WaitingMax = 100, WaitingPerFlowMax = 20 };

    [Test]
    public void Limits_OfTheDefaultLevels_AreThoseOfKubeApiserver()
    {
        long shares = DefaultFlows.Levels.Sum(static level => LevelLimits.SharesOf(level.Spec));
        Assert.That(
            DefaultFlows.Levels.Select(level => (level.Metadata.Name, LevelLimits.Of(level.Spec, 600, shares).Nominal)),
            Is.EqualTo(((string, int)[])
            [
                ("exempt", 0), ("catch-all", 13), ("system", 74), ("node-high", 98), ("leader-election", 25),
                ("workload-high", 98), ("workload-low", 245), ("global-default", 49),
            ]));
    }

    [Test]
    public void Flood_OfOneFlow_LeavesAQuarter_ThenWaits_ThenIsRefused()
    {
        SeatTable table = Create(Twelve);
        SeatClaim[] flood = Claim(table, "ann", 31);
        Assert.That(Count(flood), Is.EqualTo("9 Seated, 20 Waiting, 2 QueueFull"));
        Assert.That(Count(Claim(table, "bob", 4)), Is.EqualTo("3 Seated, 1 Waiting"));
    }

    [Test]
    public void Seats_ThatBecomeFree_GoToTheFlowWithTheFewest()
    {
        SeatTable table = Create(Twelve);
        SeatClaim[] first = Claim(table, "ann", 25);
        SeatClaim[] second = Claim(table, "bob", 20);
        Array.ForEach(first[..9], claim => table.ReleaseSeat(claim, TimeSpan.Zero));
        Assert.That((first[0].Flow.Seats, second[0].Flow.Seats), Is.EqualTo((5, 6)).Or.EqualTo((6, 5)));
    }

    [Test]
    public void Level_WithOneQueue_ServesInOrder_WithAllSeats()
    {
        SeatTable table = Create(Twelve with { IsOneQueue = true });
        SeatClaim[] first = Claim(table, "ann", 13);
        SeatClaim[] second = Claim(table, "bob", 1);
        table.ReleaseSeat(first[0], TimeSpan.Zero);
        Assert.That((Count(first), Count(second)), Is.EqualTo(("1 Released, 12 Seated", "1 Waiting")));
    }

    [TestCase(12, "12 Seated, 1 NoSeat")]
    [TestCase(0, "1 Seated, 12 NoSeat")]
    public void Level_WithoutQueues_RefusesTheRest(int seats, string expected) =>
        Assert.That(Count(Claim(Create(new LevelLimits(seats, 0, 0)), "ann", 13)), Is.EqualTo(expected));

    [TestCase(int.MaxValue, "9 Seated, 3 NoSeat")]
    [TestCase(2, "6 Seated, 6 NoSeat")]
    public void Level_BorrowsWhatIsLent_AndTheLenderLosesNothing(int borrowedMax, string expected)
    {
        SeatTable table = Create(new LevelLimits(4, 0, borrowedMax), new LevelLimits(10, 5, 0));
        SeatClaim[] borrowed = Claim(table, "ann", 12);
        Assert.That(Count(borrowed), Is.EqualTo(expected));
        Assert.That(Count(Claim(table, "bob", 10, level: 1)), Is.EqualTo("10 Seated"));
        table.ReleaseSeat(borrowed[0], TimeSpan.Zero);
        Assert.That(Count(Claim(table, "ann", 1)), Is.EqualTo("1 NoSeat"), "the lender needs its seats now");
    }

    [Test]
    public void RetryAfter_IsWhenTheFlowsQueueWillBeEmpty()
    {
        SeatTable table = Create(Twelve);
        table.Levels[0].MeanSeconds = 3;
        // Twenty wait, nine run at a time.
        Assert.That(Claim(table, "ann", 30)[^1].RetryAfterSeconds, Is.EqualTo(7));
    }

    [Test]
    public void Level_ThatGrows_SeatsThoseWhoWait_AndOneThatIsDeleted_StillServesThem()
    {
        SeatTable table = Create(Twelve with { Nominal = 1 });
        SeatClaim[] claims = Claim(table, "ann", 5);
        table.Configure([("0", Twelve with { Nominal = 4 })]);
        Assert.That(Count(claims), Is.EqualTo("3 Seated, 2 Waiting"));
        table.Configure([]);
        Array.ForEach(claims, claim => table.ReleaseSeat(claim, TimeSpan.Zero));
        Assert.That(Count(claims), Is.EqualTo("5 Released"));
    }

    [Test]
    public void RandomTraffic_KeepsTheLimits_AndLeavesNothing([Range(1, 20)] int seed)
    {
        var random = new Random(seed);
        SeatTable table = Create(
            Twelve with { BorrowedMax = 5 }, new(6, 6, 0) { WaitingMax = 9, WaitingPerFlowMax = 4 });
        List<SeatClaim> open = [];
        for (int step = 0; step < 2000 || open.Count > 0; step++)
        {
            if (step < 2000 && (open.Count == 0 || random.Next(100) < 52))
            {
                open.AddRange(Claim(table, $"user-{random.Next(5)}", 1, random.Next(2)));
            }
            else
            {
                SeatClaim ended = open[random.Next(open.Count)];
                open.Remove(ended);
                SeatTable.Abandon(ended);
                table.ReleaseSeat(ended, TimeSpan.Zero);
                SeatTable.End(ended);
            }

            Array.ForEach([.. table.Levels], level => Check(level, open.FindAll(claim => claim.Flow.Level == level)));
        }

        Assert.That(table.Levels.Sum(static level => level.Flows.Count + level.Backlog.Count), Is.Zero);
    }

    private static void Check(PriorityLevel level, List<SeatClaim> claims)
    {
        List<SeatClaim> waiting = claims.FindAll(static claim => claim.State == ClaimState.Waiting);
        bool isRight = level.Used == claims.Count(static claim => claim.State == ClaimState.Seated)
            && level.Waiting == waiting.Count && waiting.Count <= level.Limits.WaitingMax
            && level.Borrowed <= level.Limits.BorrowedMax
            && waiting.TrueForAll(claim => claim.Flow.Seats >= 3 * level.Idle);
        if (!isRight)
        {
            Assert.Fail($"level {level.Name} counts {level.Used} seated and {level.Waiting} waiting: {Count(claims)}");
        }
    }

    private static SeatTable Create(params LevelLimits[] levels)
    {
        var table = new SeatTable(1);
        table.Configure(levels.Select(static (limits, index) => ($"{index}", limits)));
        return table;
    }

    private static SeatClaim[] Claim(SeatTable table, string user, int count, int level = 0) =>
        [.. Enumerable.Range(0, count).Select(_ => table.Claim(table.Levels[level], "schema", user))];

    private static string Count(IEnumerable<SeatClaim> claims) =>
        string.Join(
            ", ", claims.CountBy(static claim => claim.State).Select(static pair => $"{pair.Value} {pair.Key}"));
}

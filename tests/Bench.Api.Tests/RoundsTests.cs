using Keelson.Bench.Api.Reports;

namespace Keelson.Bench.Api.Tests;

/// <summary>Goal: a single disturbed round does not determine the result.</summary>
public sealed class RoundsTests
{
    [Test]
    public void Combine_SeveralRounds_IsTheMiddleOneOfEach_WithTheLowest()
    {
        List<Figure> combined = Rounds.Combine([Round(60, 9), Round(300, 2), Round(55, 4)]);
        Assert.That(combined.Select(figure => (figure.Name, figure.Value, figure.Lowest)), Is.EqualTo(
            new[] { ("GET", 60d, (double?)55d), ("LIST", 4d, 2d) }));
    }

    [Test]
    public void Combine_OneRound_IsThat()
    {
        Assert.That(Rounds.Combine([Round(60, 9)]), Is.EqualTo(Round(60, 9)));
    }

    [Test]
    public void WithGoals_OfAnotherProgram_ReplacesOrDropsEachGoal()
    {
        List<Figure> ours = [.. Round(60, 9).Select(figure => figure with { Goal = 1 })];
        Assert.That(
            Rounds.WithGoals(ours, [Round(700, 40)[1]]).Select(figure => figure.Goal),
            Is.EqualTo(new double?[] { null, 40 }));
    }

    [Test]
    public void Control_ThatDiffersByHalf_RaisesADoubt_AndStaysWithAGoal()
    {
        List<Figure> theirs = Rounds.WithControls([.. Round(700, 40)], [.. Round(300, 50)]);

        Assert.That(Rounds.FindDoubts("theirs", theirs).Single(), Does.StartWith("theirs, GET: 700 us, but 300 "));
        Assert.That(
            Rounds.WithGoals([.. Round(60, 9)], theirs).Select(figure => figure.GoalControl),
            Is.EqualTo(new double?[] { 300, 50 }));
    }

    private static IReadOnlyList<Figure> Round(double get, double list) =>
        [new Figure("get", "GET", get, "us"), new Figure("list", "LIST", list, "ms")];
}

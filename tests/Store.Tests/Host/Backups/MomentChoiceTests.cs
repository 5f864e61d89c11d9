using Keelson.Store.Host.Backups;

namespace Keelson.Store.Tests.Host.Backups;

/// <summary>Goal: a restore does not take a copy for its original, and asks only while that is in doubt.</summary>
internal sealed class MomentChoiceTests
{
    private static readonly DateTimeOffset Noon = new(2030, 1, 1, 12, 0, 0, TimeSpan.Zero);

    [TestCase(30, 5000, true, TestName = "Original_ThatStillWrites_MakesThePersonChoose")]
    [TestCase(20, 5000, false, TestName = "Original_ThatHasEndedLongAgo_DoesNot")]
    [TestCase(30, 2, false, TestName = "Member_ThatIsBehindInTheSameLog_DoesNot")]
    public void Timelines_BesideALaterOneWithHigherRevisions(int lastMinute, int lastIndex, bool asks)
    {
        TimelineListing earlier = TimelineOf("a", (1, 0, 1), (lastIndex, lastMinute, 900));
        TimelineListing later = TimelineOf("b", (3, 10, 1_000_000), (80, 30, 1_000_050));
        Assert.That(
            () => new MomentChoice("folder", [earlier, later], new RestoreOptions()).RevisionMin,
            asks ? Throws.Exception.Message.Contains("beside its original") : Is.EqualTo(1_000_050));
    }

    /// <summary>Each moment is a base.</summary>
    private static TimelineListing TimelineOf(string writer, params (int Index, int Minute, long Revision)[] moments) =>
        new(
            new TimelineName("cluster", Noon.AddMinutes(moments[0].Minute), writer),
            from moment in moments
            let piece = new PieceName(moment.Index, Noon.AddMinutes(moment.Minute), moment.Revision, Hash: 1)
            select ($"{piece with { Kind = PieceKind.Base }}", 1L));
}

namespace Keelson.StoreServer.CatchUp;

/// <summary>The transitions between the stages of a <see cref="MemberEngine"/>.</summary>
internal static class MemberStages
{
    public static bool MayLeadTo(this MemberStage stage, MemberStage next) => stage switch
    {
        MemberStage.Failed or MemberStage.Closed => next is MemberStage.Closed,
        _ when next is MemberStage.Failed or MemberStage.Closed => true,
        MemberStage.Opening or MemberStage.Installing =>
            next is MemberStage.Serving or MemberStage.Fetching or MemberStage.BeyondRepair,
        MemberStage.Serving =>
            next is MemberStage.Installing or MemberStage.Damaged or MemberStage.BeyondRepair or MemberStage.Opening,
        MemberStage.Damaged => next is MemberStage.Fetching or MemberStage.Reopening or MemberStage.Serving,
        MemberStage.Fetching => next is MemberStage.Reopening,
        MemberStage.Reopening =>
            next is MemberStage.Serving or MemberStage.Damaged or MemberStage.Fetching or MemberStage.BeyondRepair,
        MemberStage.BeyondRepair => next is MemberStage.Installing or MemberStage.Damaged or MemberStage.Opening,
        _ => false,
    };
}

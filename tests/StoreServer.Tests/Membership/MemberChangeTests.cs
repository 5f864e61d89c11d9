using Keelson.Base.Identity;
using Keelson.Rpc;
using Keelson.StoreServer.Membership;

namespace Keelson.StoreServer.Tests.Membership;

/// <summary>Changes of members are refused as in etcd 3.5, with the same errors.</summary>
internal sealed class MemberChangeTests
{
    private static readonly string[] NewUrls = ["http://10.0.0.9:2380"];

    [TestCase("S", "OK", Description = "how a cluster begins to grow")]
    [TestCase("SU", "not enough started")]
    [TestCase("SS", "OK")]
    [TestCase("SSU", "not enough started")]
    [TestCase("SSSU", "OK")]
    [TestCase("SSSSU", "OK")]
    public void Add_Voter_NeedsAMajorityThatWasStarted(string members, string outcome) =>
        Expect(Add(isLearner: false).Validate(TestMembers.View(members)), outcome);

    [TestCase("SSSSS", 5UL)]
    [TestCase("SSSSSSSL", 2UL)]
    public void Add_VoterIsDownAndAMajorityWithTheNewOneIsNot_IsAccepted(string members, ulong down)
    {
        Expect(Add(isLearner: false).Validate(TestMembers.View(members, down)), "OK");
        Expect(Add(isLearner: true).Validate(TestMembers.View(members, down) with { LearnersMax = 2 }), "OK");
    }

    [TestCase("SS", 2UL)]
    [TestCase("SSS", 3UL)]
    [TestCase("SSSL", 2UL)]
    public void Add_TheQuorumWouldBeUnsafe_IsRefused(string members, ulong down)
    {
        Expect(Add(isLearner: false).Validate(TestMembers.View(members, down)), "unhealthy");
        Expect(Add(isLearner: true).Validate(TestMembers.View("SSS", down)), "unhealthy");
        Expect(Add(isLearner: false).Validate(TestMembers.View(members, down) with { IsStrict = false }), "OK");
    }

    /// <summary>etcd considers a member healthy after five seconds.</summary>
    [Test]
    public void Add_RightAfterAnother_IsRefused()
    {
        MembershipView view = TestMembers.View("SS") with { ConnectedFor = _ => TimeSpan.FromSeconds(4) };
        Expect(Add(isLearner: false).Validate(view), "unhealthy");
    }

    [Test]
    public void Add_KnownUrl_IsRefused()
    {
        var again = MemberAddition.Of(["http://10.0.0.2:2380", "http://10.0.0.9:2380"], false, DateTimeOffset.UtcNow);
        Expect(again.Validate(TestMembers.View("SS")), "Peer URLs already exists");
    }

    [Test]
    public void Add_Learners_AreLimited()
    {
        Expect(Add(isLearner: true).Validate(TestMembers.View("SS")), "OK");
        Expect(Add(isLearner: true).Validate(TestMembers.View("SSL")), "too many learner");
        Expect(Add(isLearner: true).Validate(TestMembers.View("SSL") with { LearnersMax = 2 }), "OK");
        Expect(Add(isLearner: false).Validate(TestMembers.View("SSL")), "OK");
    }

    /// <summary>etcd 3.5.16 gave this id to a member that was added with this URL in this second.</summary>
    [Test]
    public void Add_Id_IsThatOfEtcd()
    {
        var moment = DateTimeOffset.FromUnixTimeSeconds(1_797_487_256);
        var addition = MemberAddition.Of(["http://127.0.0.1:43382"], false, moment);
        Assert.That(addition.Id.Value, Is.EqualTo(0xea503cac714ebab));
    }

    [TestCase("S", 1UL, "not enough started", Description = "nobody would be left")]
    [TestCase("SL", 1UL, "not enough started")]
    [TestCase("SU", 1UL, "not enough started")]
    [TestCase("SU", 2UL, "OK")]
    [TestCase("SSU", 2UL, "not enough started")]
    [TestCase("SSU", 3UL, "OK")]
    [TestCase("SSL", 3UL, "OK")]
    [TestCase("SSS", 9UL, "member not found")]
    public void Remove_LeavesAMajorityThatWasStarted(string members, ulong id, string outcome) =>
        Expect(new MemberRemoval(new MemberId(id)).Validate(TestMembers.View(members)), outcome);

    [Test]
    public void Remove_OneMemberIsDown_OnlyThatOneCanBeRemoved()
    {
        MembershipView view = TestMembers.View("SSS", 3);
        Expect(new MemberRemoval(new MemberId(3)).Validate(view), "OK");
        Expect(new MemberRemoval(new MemberId(2)).Validate(view), "unhealthy");
        Expect(new MemberRemoval(new MemberId(2)).Validate(view with { IsStrict = false }), "OK");
    }

    [Test]
    public void Remove_LastVoter_IsRefusedWithoutTheStrictCheckToo() =>
        Expect(
            new MemberRemoval(new MemberId(1)).Validate(TestMembers.View("SL") with { IsStrict = false }),
            "not enough started");

    [TestCase(89, "in sync with leader")]
    [TestCase(90, "OK")]
    public void Promote_NeedsNineTenthsOfTheLog(long match, string outcome)
    {
        MembershipView view = TestMembers.View("SSL");
        view = view with { Leader = TestMembers.Leader(view.Roster.Members, match) };
        Expect(new MemberPromotion(new MemberId(3)).Validate(view), outcome);
    }

    [Test]
    public void Promote_NoLearner_IsRefused()
    {
        MembershipView view = TestMembers.View("SSL");
        Expect(new MemberPromotion(new MemberId(1)).Validate(view), "can only promote a learner member");
        Expect(new MemberPromotion(new MemberId(2)).Validate(view), "can only promote a learner member");
        Expect(new MemberPromotion(new MemberId(9)).Validate(view), "member not found");
    }

    [Test]
    public void Promote_TooFewWereStarted_IsRefused() =>
        Expect(new MemberPromotion(new MemberId(5)).Validate(TestMembers.View("SUUUL")), "not enough started");

    [Test]
    public void Update_UrlOfAnother_IsRefused()
    {
        MembershipView view = TestMembers.View("SS");
        Expect(
            new MemberUrlChange(new MemberId(2), ["http://10.0.0.1:2380"]).Validate(view), "Peer URLs already exists");
        Expect(new MemberUrlChange(new MemberId(2), ["http://10.0.0.2:2380"]).Validate(view), "OK");
        Expect(new MemberUrlChange(new MemberId(9), NewUrls).Validate(view), "member not found");
    }

    private static MemberAddition Add(bool isLearner) => MemberAddition.Of(NewUrls, isLearner, DateTimeOffset.UtcNow);

    private static void Expect(RpcStatus status, string outcome) =>
        Assert.That(status.Message ?? "OK", Does.Contain(outcome));
}

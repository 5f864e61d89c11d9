using Keelson.Base;
using Keelson.Raft.Membership;
using static Keelson.Raft.Tests.Cluster.Numbers;

namespace Keelson.Raft.Tests.Parts;

/// <summary>Configurations: their members, their majorities, their encoding, and their history in a log.</summary>
public sealed class ConfigurationTests
{
    private static Configuration Joint => new() { Voters = Members(1), Outgoing = Members(2) };

    [Test]
    public void Member_IsAlone_OnlyAsTheOneVoterOfAllSets()
    {
        Assert.That(Of(1).IsAlone(Member(1)), Is.True);
        Assert.That(Of(2).IsAlone(Member(1)), Is.False);
        Assert.That(Of(1, 2).IsAlone(Member(1)), Is.False);
        Assert.That(Joint.IsAlone(Member(1)), Is.False);
    }

    [Test]
    public void Others_IncludeLearnersAndOutgoingVoters()
    {
        Assert.That(Of(1).HasOthers(Member(1)), Is.False);
        Assert.That((Of(1) with { Learners = Members(2) }).HasOthers(Member(1)), Is.True);
        Assert.That(Joint.HasOthers(Member(1)), Is.True);
        Assert.That(Joint.Members, Is.EqualTo(Members(1, 2)));
    }

    [TestCase(true, true, true)]
    [TestCase(true, null, null)]
    [TestCase(null, null, null)]
    [TestCase(true, false, false)]
    [TestCase(null, false, false)]
    public void JointVote_IsWonInBothSets_AndLostInEither(bool? one, bool? other, bool? result)
    {
        Assert.That(Joint.Decide(member => member == Member(1) ? one : other), Is.EqualTo(result));
        Assert.That(Joint.Decide(member => member == Member(1) ? other : one), Is.EqualTo(result));
    }

    [Test]
    public void NoVoters_AgreeOnNothing() => Assert.That(Configuration.Empty.Agreed(_ => At(5)), Is.EqualTo(At(0)));

    [Test]
    public void DemotedVoter_JoinsTheLearners_WhenTheJointConfigurationEnds()
    {
        MemberChange[] demotion = [new(ChangeKind.AddLearner, Member(2))];
        Configuration joint = ConfigurationChange.Begin(Of(1, 2) with { Learners = Members(3) }, demotion);

        Assert.That(joint.ToString(), Is.EqualTo("(1)&(1 2) learners (3) next (2)"));
        Assert.That(ConfigurationChange.Leave(joint).ToString(), Is.EqualTo("(1) learners (2 3)"));
    }

    [Test]
    public void Point10_Change_OfAJointConfiguration_IsRefused() =>
        Assert.Throws<InvariantException>(() => ConfigurationChange.Begin(Joint, []));

    [TestCase(new int[0], true)]
    [TestCase(new[] { 1, 2 }, true)]
    [TestCase(new[] { 2, 1 }, false)]
    [TestCase(new[] { 1, 1 }, false)]
    [TestCase(new[] { 0, 1 }, false)]
    public void Decoding_NeedsAscendingMembersWithoutZero(int[] voters, bool isValid)
    {
        byte[] bytes = ConfigurationCodec.Encode(new Configuration { Voters = Members(voters) }, []);
        Assert.That(ConfigurationCodec.TryDecode(bytes, out _, out _), Is.EqualTo(isValid));
    }

    [TestCase(4, 1)]
    [TestCase(5, 2)]
    [TestCase(7, 2)]
    [TestCase(8, 3)]
    public void History_AConfigurationHoldsFromItsOwnEntryOn(long index, int voter)
    {
        ConfigurationHistory history = History();
        Assert.That(history.At(At(index)), Is.EqualTo(Of(voter)));
        history.TruncateFrom(At(index + 1));
        Assert.That(history.Current, Is.EqualTo(Of(voter)));
    }

    [TestCase(7, true)]
    [TestCase(8, false)]
    public void Point11_RemovedVoter_MayBeOneUntilItsRemovalIsCommitted(long committed, bool mayBe) =>
        Assert.That(History().MayBeVoter(Member(2), At(committed)), Is.EqualTo(mayBe));

    [Test]
    public void History_AfterACompactionOrASnapshot_BeginsWithTheConfigurationOfThatEntry()
    {
        ConfigurationHistory history = History();
        history.CompactThrough(At(5));
        Assert.That(history.At(At(4)), Is.Null);
        Assert.That(history.At(At(5)), Is.EqualTo(Of(2)));

        history.Reset(At(7), Of(4));
        Assert.That(history.At(At(6)), Is.Null);
        Assert.That(history.Current, Is.EqualTo(Of(4)));
    }

    [Test]
    public void History_RefusesTwoConfigurationsAtOneIndex_AndToLoseItsFirst()
    {
        Assert.Throws<InvariantException>(() => History().Add(At(8), Of(4)));
        Assert.Throws<InvariantException>(() => History().TruncateFrom(At(2)));
    }

    private static Configuration Of(params int[] voters) => Configuration.Of(Members(voters));

    private static ConfigurationHistory History()
    {
        var history = new ConfigurationHistory(At(2), Of(1));
        history.Add(At(5), Of(2));
        history.Add(At(8), Of(3));
        return history;
    }
}

using Keelson.Base.Identity;
using Keelson.Raft.Log;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Tests.Replication;

internal sealed class CommittedTermsTests
{
    /// <summary>The other member has applied entry 90 of term 4, which began with entry 50 and has the tag 1.</summary>
    [TestCase(95, 4, 50, 1u, ExpectedResult = false)]
    [TestCase(40, 3, 30, 2u, ExpectedResult = false)]
    [TestCase(200, 5, 91, 2u, ExpectedResult = false)]
    [TestCase(200, 5, 90, 2u, ExpectedResult = true)]
    [TestCase(60, 3, 30, 2u, ExpectedResult = true)]
    [TestCase(95, 4, 50, 2u, ExpectedResult = true)]
    public bool Outline_ContradictsOnlyWhatNoLogCanHave(long last, long term, long first, ulong tag)
    {
        CommittedTerms one = Of(90, 4, 50, 1);
        var other = CommittedTerms.Read(Of(last, term, first, tag).Encode());
        Assert.That(other.Contradicts(one), Is.EqualTo(one.Contradicts(other)));
        Assert.That(other.Contradicts(CommittedTerms.None), Is.False);
        return one.Contradicts(other);
    }

    [TestCase(89, ExpectedResult = true)]
    [TestCase(90, ExpectedResult = false)]
    public bool Outline_OfALeaderThatHandedOver_StillShowsItsLastWrite(long next)
    {
        CommittedTerms before = Of(89, 4, 50, 1);
        CommittedTerms after = before with { Last = new(new LogIndex(90), new Term(5)), LastWrite = before.Last };
        return CommittedTerms.Read(after.Encode()).Contradicts(Of(200, 5, next, 2));
    }

    private static CommittedTerms Of(long last, long term, long first, ulong tag) => new(
        new EntryId(new LogIndex(last), new Term(term)),
        [new TermStart(new EntryId(new LogIndex(first), new Term(term)), tag)]);
}

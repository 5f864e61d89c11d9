using Keelson.Base.Identity;
using Keelson.StoreServer.Membership;

namespace Keelson.StoreServer.Tests.Membership;

public sealed class HistoryHashVoteTests
{
    // Reports: hash, or x for damage, and @ the compact revision if it is not 5. Members are counted from 1; 0 is
    // nobody in particular.
    [TestCase("7", 1, "")]
    [TestCase("7 7 7", 3, "")]
    [TestCase("7 7 8", 3, "3")]
    [TestCase("8 7 7", 3, "1")]
    [TestCase("7 8", 2, "0")]
    [TestCase("7 8", 3, "0")]
    [TestCase("7 8 9", 3, "0")]
    [TestCase("7 7 7 8 9", 5, "4 5")]
    [TestCase("7 8@6 7", 3, "")]
    [TestCase("7 x 7", 3, "2")]
    [TestCase("x 7 7", 3, "1")]
    [TestCase("x 7 8", 3, "0")]
    [TestCase("x", 1, "1")]
    public void Members_WithAnotherHistoryThanTheMajority_AreAccused(string reports, int members, string accused)
    {
        HistoryReport[] read = [.. reports.Split(' ').Select(static (text, index) => new HistoryReport(
            new MemberId((ulong)index + 1), text[0] == 'x' ? null : (uint)(text[0] - '0'),
            new Revision(text.Length > 1 ? text[2] - '0' : 5)))];
        Assert.That(
            string.Join(' ', HistoryHashVote.FindCorrupt(read, members).Select(static member => member.Value)),
            Is.EqualTo(accused));
    }
}

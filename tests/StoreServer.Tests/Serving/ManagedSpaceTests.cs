using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Tests.Serving;

/// <summary>Goal: data that gives way to a full disk does so only if the majority needs that disk.</summary>
internal sealed class ManagedSpaceTests
{
    private const long Own = 7;

    [TestCase(1, "", Own)]
    [TestCase(1, "1", Own)]
    [TestCase(2, "", Own)]
    [TestCase(3, "", long.MaxValue)]
    [TestCase(3, "1", long.MaxValue)]
    [TestCase(3, "2", Own)]
    [TestCase(3, "12", Own)]
    [TestCase(3, "23", long.MinValue)]
    [TestCase(5, "12", long.MaxValue)]
    public void DiskRoom_OfTheFirstMember_FollowsTheMajority(int count, string low, long expected)
    {
        MemberRoster roster = MemberRoster.Empty with
        {
            Members = [.. Enumerable.Range(1, count).Select(static id => new Member { ID = (ulong)id })],
            LowDisks = [.. low.Select(static digit => new MemberId((ulong)(digit - '0')))],
        };
        Assert.That(ManagedSpace.FindDiskRoom(roster, new MemberId(1), Own), Is.EqualTo(expected));
    }
}

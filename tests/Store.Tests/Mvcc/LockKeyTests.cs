using System.Text;
using Keelson.Store.Mvcc;

namespace Keelson.Store.Tests.Mvcc;

public sealed class LockKeyTests
{
    [TestCase("lock/ff", 255, true)]
    [TestCase("lock/255", 255, true)]
    [TestCase("lock/-ff", -255, true)]
    [TestCase("lock/-8000000000000000", long.MinValue, true)]
    [TestCase("orders/7/total", long.MinValue, false)]
    [TestCase("lock/1ff", 255, false)]
    [TestCase("lock/0", 0, false)]
    public void Key_IsACandidate_OnlyIfItIsNamedAfterItsLease(string key, long lease, bool isCandidate) =>
        Assert.That(LockKey.Is(Encoding.UTF8.GetBytes(key), lease), Is.EqualTo(isCandidate));
}

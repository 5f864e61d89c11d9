using Keelson.Base.Tasks;

namespace Keelson.StoreServer.Tests.Serving;

internal sealed class DiskSpaceTests
{
    [TestCase(0UL, 0UL, ExpectedResult = DiskSpace.UnlimitedBytes)]
    [TestCase(ulong.MaxValue, ulong.MaxValue, ExpectedResult = DiskSpace.UnlimitedBytes)]
    [TestCase(0UL, 10UL, ExpectedResult = 0)]
    [TestCase(2UL, 10UL, ExpectedResult = 8192)]
    public long FreeBytes_OnlyADiskWithASizeCanBeFull(ulong free, ulong total) =>
        DiskSpace.Reported(free, total, unitBytes: 4096).FreeBytes;
}

using Keelson.Base.Tasks;
using Microsoft.Win32.SafeHandles;

namespace Keelson.Base.Tests;

/// <summary>Goal: a backup or a key that may not be on the disk does not count as written.</summary>
public sealed class DurableFilesTests
{
    [Test]
    public void Flush_ThatTheKernelRefuses_Throws()
    {
        using var unopened = new SafeFileHandle(int.MaxValue, ownsHandle: false);

        Assert.That(
            () => DurableFiles.Flush(unopened, "backup"), Throws.TypeOf<IOException>().With.Message.Contains("backup"));
    }

    [Test]
    public void Flush_OfWhatIsNoDisk_Succeeds()
    {
        using var device = new FileStream("/dev/null", FileMode.Open, FileAccess.Write, FileShare.ReadWrite);

        Assert.That(device.FlushDurably, Throws.Nothing);
    }
}

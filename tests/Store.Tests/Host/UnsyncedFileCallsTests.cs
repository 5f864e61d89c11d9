using Keelson.Base.Seams;
using Keelson.Store.Host.Disk;

namespace Keelson.Store.Tests.Host;

/// <summary>Goal: with --unsafe-no-fsync, writes reach the file and never wait for the device.</summary>
internal sealed class UnsyncedFileCallsTests
{
    [Test]
    public void Writes_OnADeviceThatFailsEverySync_Succeed()
    {
        var device = new FaultyFileCalls
        {
            Open = static flags =>
            {
                Assert.That(flags & (LinuxCalls.DataSync | LinuxCalls.Direct), Is.Zero);
                return 0;
            },
            Sync = static () => FaultyFileCalls.InputOutput,
        };
        DirectoryInfo folder = Directory.CreateTempSubdirectory("keelson-unsynced-");
        using (LinuxDisk disk = LinuxDisk.Open(folder.FullName, new UnsyncedFileCalls(device)))
        {
            using IDiskFile file = disk.Open("a", DiskOpenMode.New);
            file.WriteDurable(0, "kept"u8);
            file.Sync();
        }

        Assert.That(File.ReadAllText(Path.Combine(folder.FullName, "a")), Is.EqualTo("kept"));
        folder.Delete(recursive: true);
    }
}

using Keelson.NodeAgent.Files;

namespace Keelson.NodeAgent.Tests.Eviction;

/// <summary>Goal: a pod is charged for the disk that it takes. Expected values: du.</summary>
public sealed class DiskUsageTests
{
    [TestCase("truncate -s 1T sparse")]
    [TestCase(@"mkdir $'caf\351'; head -c 100000 /dev/urandom >$'caf\351/\377'")]
    [TestCase("head -c 100000 /dev/urandom >one; ln one two; ln -s /usr three")]
    [TestCase(TestShell.DeepTree)]
    public async Task Folder_TakesWhatDuSays(string script)
    {
        string folder = Directory.CreateTempSubdirectory("keelson-usage-").FullName;
        try
        {
            // Some file systems allocate blocks only when they write them.
            await TestShell.RunAsync(folder, $"{script}; find . -type f -execdir sync {{}} +");
            (long bytes, long inodes) = DiskUsage.Of(folder);
            await TestShell.RunAsync(folder, $"test $(du -sxB1 . | cut -f1) = {bytes}");
            await TestShell.RunAsync(folder, $"test $(du -sx --inodes . | cut -f1) = {inodes}");
        }
        finally
        {
            MountPoints.RemoveTree(folder);
        }
    }
}

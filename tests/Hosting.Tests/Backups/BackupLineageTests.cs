using System.Diagnostics;
using Keelson.Machines.Backups;

namespace Keelson.Hosting.Tests.Backups;

/// <summary>Goal: a backup that was made while the master's disk was full is still its own after a restart.</summary>
[Category("System")]
public sealed class BackupLineageTests
{
    [Test]
    public void Record_OnAFullDisk_TakesAnotherBackup()
    {
        if (!Environment.IsPrivilegedProcess)
        {
            Assert.Ignore("mounts need root");
        }

        string folder = Directory.CreateTempSubdirectory("keelson-lineage-").FullName;
        Run("mount", "-t", "tmpfs", "-o", "nr_blocks=1", "none", folder);
        try
        {
            var lineage = new BackupLineage(Guid.NewGuid(), Start: 5, Made: [7]);
            lineage.Save(folder, Assert.Fail);
            lineage.WithBackup(9).Save(folder, Assert.Fail);
            Assert.That(BackupLineage.Find(folder)!.Made, Is.EqualTo([7L, 9L]));
        }
        finally
        {
            Run("umount", folder);
            Directory.Delete(folder);
        }
    }

    private static void Run(string program, params string[] arguments)
    {
        using var process = Process.Start(program, arguments);
        process.WaitForExit();
        Assert.That(process.ExitCode, Is.Zero, program);
    }
}

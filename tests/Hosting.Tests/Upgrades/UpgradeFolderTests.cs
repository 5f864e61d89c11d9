using Keelson.Machines.Upgrades;
using Keelson.Processes;
using Keelson.Support;

namespace Keelson.Hosting.Tests.Upgrades;

/// <summary>Goal: a mount that forbids programs is named as the cause, and the new program is not blamed.</summary>
[Category("System")]
internal sealed class UpgradeFolderTests : HostFixture
{
    [Test]
    public void Folder_ThatIsMountedNoexec_IsRefusedWithARemedyThatWorks()
    {
        NetworkNamespace.IgnoreIfImpossible();
        string folder = $"{Root}/upgrade";
        Subprocess.Run("mount", "-t", "tmpfs", "-o", "noexec", "none", Root).RequireSuccess();
        try
        {
            Directory.CreateDirectory(folder);
            string message = Assert.Throws<IOException>(() => UpgradeFolder.RequireRunnable(folder))!.Message;
            Assert.That(message, Does.Contain("mounted noexec"));

            Subprocess.Run("sh", "-c", message.Split('`')[1]).RequireSuccess();
            Assert.That(() => UpgradeFolder.RequireRunnable(folder), Throws.Nothing);
        }
        finally
        {
            Subprocess.Run("umount", "--recursive", Root).RequireSuccess();
        }
    }
}

using Keelson.Cli.Commands;

namespace Keelson.Cli.Tests.Flags;

/// <summary>Goal: a master's chores neither clash with static pods nor are left undone in silence.</summary>
internal sealed class ChoreFlagsTests
{
    [TestCase("", "/d/manifests")]
    [TestCase("--pod-manifest-path /d/manifests-static", "/d/manifests")]
    [TestCase("--pod-manifest-path /d", "/d/manifests")]
    [TestCase("--pod-manifest-path /d/manifests", null)]
    [TestCase("--pod-manifest-path /d/./manifests/static/", null)]
    [TestCase("--pod-manifest-path /d/manifests --manifests-dir /m", "/m")]
    public void DefaultManifestDirectory_GivesWayToStaticPods(string flags, string? expected) => Assert.That(
        UpFlags.Read(UpCommand.Create().Parse($"--data-dir /d --container-runtime-endpoint /none {flags}"))
            .ManifestDirectory,
        Is.EqualTo(expected));

    [TestCase("--backup-interval 1h --backup-dir /b", "")]
    [TestCase("--backup-interval 0 --backup-dir /b", "")]
    [TestCase(
        "--backup-interval 1h --backup-s3-region eu", "--backup-s3-region has no effect, and no backup is copied")]
    public void BackupFlag_WithoutEffect_IsATrouble(string flags, string expected) => Assert.That(
        string.Concat(UpFlags.Read(UpCommand.Create().Parse(flags)).IdleSettings.Select(static each => each.Text)),
        Is.EqualTo(expected));
}

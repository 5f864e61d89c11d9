using Keelson.Cli.Commands;

namespace Keelson.Cli.Tests.Flags;

/// <summary>Goal: static pods that lie in the data directory are not applied as ordinary pods too.</summary>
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
}

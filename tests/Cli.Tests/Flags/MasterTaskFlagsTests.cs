namespace Keelson.Cli.Tests.Flags;

/// <summary>Goal: a master's tasks neither clash with static pods nor are left undone in silence.</summary>
internal sealed class MasterTaskFlagsTests
{
    [TestCase("", "/d/manifests")]
    [TestCase("--pod-manifest-path /d/manifests-static", "/d/manifests")]
    [TestCase("--pod-manifest-path /d", "/d/manifests")]
    [TestCase("--pod-manifest-path /d/manifests", null)]
    [TestCase("--pod-manifest-path /d/./manifests/static/", null)]
    [TestCase("--pod-manifest-path /d/manifests --manifests-dir /m", "/m")]
    public void DefaultManifestDirectory_GivesWayToStaticPods(string flags, string? expected) => Assert.That(
        UpLine.Read($"--data-dir /d --container-runtime-endpoint /none {flags}").ManifestDirectory,
        Is.EqualTo(expected));

    [Test]
    public void Values_HaveTheUnitsThatPeopleType()
    {
        var options = UpLine.Read("--backup-interval 7d --history-retention 1w --history-size 64MiB");
        Assert.That(options.Backups!.Interval, Is.EqualTo(TimeSpan.FromDays(7)));
    }

    [TestCase("--backup-interval 1h --backup-dir /b", "")]
    [TestCase("--backup-interval 0 --backup-dir /b", "")]
    [TestCase(
        "--backup-interval 1h --backup-s3-region eu", "--backup-s3-region has no effect, and no backup is copied")]
    [TestCase("--audit-log-maxage 7", "--audit-log-maxage has no effect without --audit-policy-file")]
    [TestCase("--audit-log-compress=false --simulated-nodes 0 --simulated-devices 0 --keep-pods", "")]
    [TestCase(
        "--oidc-issuer-url https://id.invalid --oidc-client-id k --oidc-groups-prefix o:",
        "--oidc-groups-prefix has no effect without --oidc-groups-claim")]
    [TestCase("--node-labels a=b", "--node-labels has no effect without --container-runtime-endpoint")]
    [TestCase(
        "--store-endpoints http://127.0.0.1:1 --store-port 1", "--store-port has no effect with --store-endpoints")]
    [TestCase("--node-labels a=b --container-runtime-endpoint /none", "")]
    [TestCase("--simulated-nodes 0 --simulated-devices 2", "--simulated-devices has no effect without simulated nodes")]
    public void Flag_WithoutEffect_IsATrouble(string flags, string expected) => Assert.That(
        string.Concat(UpLine.Read(flags).IdleSettings.Select(static each => each.Text)),
        Is.EqualTo(expected));
}

using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Tests.Options;

public sealed class DowngradeRulesTests
{
    private const string Invalid = "etcdserver: invalid downgrade target version";
    private const string Malformed = "etcdserver: wrong downgrade target version format";

    [TestCase("3.6", "3.7.0", null)]
    [TestCase("3.6.0", "3.7.0", null)]
    [TestCase("3.5.0", "3.7.0", Invalid)]
    [TestCase("3.7.0", "3.7.0", Invalid)]
    [TestCase("3.5.0", "3.6.0", Invalid)]
    [TestCase("4.6.0", "3.7.0", Invalid)]
    [TestCase("3", "3.7.0", Malformed)]
    [TestCase("v3.6", "3.7.0", Malformed)]
    [TestCase("", "3.7.0", Malformed)]
    public void Target_IsTheVersionBeforeWhoseFilesCanBeWritten(string target, string cluster, string? refusal) =>
        Assert.That(DowngradeRules.Validate(target, cluster, oldestFormat: "3.6.0").Message, Is.EqualTo(refusal));

    [TestCase("3.6.14 3.7.1 3.7.0", "3.6.0")]
    [TestCase("3.7.1 3.7.2", "3.7.0")]
    [TestCase("3.10.1 3.9.0", "3.9.0")]
    [TestCase("3.7.1 -", EtcdVersion.Cluster)]
    [TestCase("", EtcdVersion.Cluster)]
    public void Cluster_HasTheLowestVersionOfItsMembers(string members, string expected) => Assert.That(
        ClusterVersions.Decide(members.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(static version => version == "-" ? null : version)),
        Is.EqualTo(expected));
}

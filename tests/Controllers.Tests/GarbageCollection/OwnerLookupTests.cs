using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.Tests.GarbageCollection;

/// <summary>
/// Goal: an owner that cannot be looked up is no reason to delete. Method: a second lookup proves that the collector
/// has finished with the first.
/// </summary>
[Category("Long")]
public sealed class OwnerLookupTests
{
    private const string Space = "default";

    private int _lookups;

    [SetUp]
    public void SetUp() => _lookups = 0;

    [Test]
    public async Task Owner_InAVersionThatIsNotServed_KeepsItsDependent()
    {
        await using TestCluster cluster = await StartAsync(response: null);
        await CreateDependentAsync(cluster, new() { ApiVersion = "apps/v1beta2", Kind = "Deployment", Uid = "1" });
        await AssertKeptAsync(cluster);
    }

    [TestCase(404, "", Description = "the plain text of a definition that has changed its served version")]
    [TestCase(404, "NotFound", Description = "the same as a Status, which names no object")]
    [TestCase(500, "InternalError", Description = "the owner cannot be decoded, so lists omit it")]
    public async Task Owner_ThatOnlyLeftTheCache_KeepsItsDependent(int code, string reason)
    {
        await using TestCluster cluster = await StartAsync(new() { Code = code, Reason = reason, Details = new() });
        Secret owner = await cluster.CreateAsync(new Secret { Metadata = { Name = "owner" } }, Space);
        await cluster.Client.DeleteAsync<Secret>(Space, "owner");
        await CreateDependentAsync(cluster, new() { ApiVersion = "v1", Kind = "Secret", Uid = owner.Metadata.Uid });
        await AssertKeptAsync(cluster);
    }

    private static Task<ConfigMap> CreateDependentAsync(TestCluster cluster, OwnerReference owner)
    {
        owner.Name = "owner";
        return cluster.Client.CreateAsync(
            new ConfigMap { Metadata = { Namespace = Space, Name = "a", OwnerReferences = [owner] } });
    }

    private Task<TestCluster> StartAsync(Status? response) => TestCluster.StartAsync(interference: new Interference
    {
        Refuse = request => request is { Verb: ApiVerb.Get, Name: "owner" } && Interlocked.Increment(ref _lookups) > 0
            ? response
            : null,
    });

    private async Task AssertKeptAsync(TestCluster cluster)
    {
        await TestCluster.UntilAsync("the collector acts", async () =>
            Volatile.Read(ref _lookups) > 1 || await cluster.Client.FindAsync<ConfigMap>(Space, "a") is null);
        Assert.That(await cluster.Client.FindAsync<ConfigMap>(Space, "a"), Is.Not.Null);
    }
}

using Keelson.Objects.ApidiscoveryV2;

namespace Keelson.Client.Tests;

/// <summary>Goal: discovery gives the kinds that have objects, each once.</summary>
internal sealed class PreferredKindsTests
{
    [Test]
    public void ParentOfMetrics_IsNoKind_AndALaterVersionIsTheSameKind()
    {
        var boats = new APIResourceDiscovery { Resource = "boats", ResponseKind = new() { Kind = "Boat" } };
        var parent = new APIResourceDiscovery { Resource = "pods", ResponseKind = new() };
        var group = new APIGroupDiscovery
        {
            Metadata = { Name = "example.com" },
            Versions =
            [
                new() { Version = "v2", Resources = [parent, boats] }, new() { Version = "v1", Resources = [boats] },
            ],
        };
        Assert.That(
            PreferredKinds.Of(group).Select(static kind => $"{kind.ApiVersion} {kind.Plural}"),
            Is.EqualTo(["example.com/v2 boats"]));
    }
}

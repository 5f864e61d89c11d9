using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests;

/// <summary>Goal: a kind that cannot be read, such as Secrets without their KMS, holds up only its readers.</summary>
[Category("Long")]
internal sealed class UnreadableKindTests
{
    [Test]
    public async Task Controllers_WhileSecretsCannotBeListed_Work()
    {
        int failures = 0;
        void Fail(ListRequest request, IReadOnlyList<KubernetesObject> items)
        {
            if (request.Kind.Plural == "secrets")
            {
                Interlocked.Increment(ref failures);
                throw new IOException("unable to transform key");
            }
        }

        await using TestCluster cluster = await TestCluster.StartAsync(interference: new() { Listed = Fail });

        await TestCluster.UntilAsync("the default service account", async () =>
            await cluster.Client.FindAsync<ServiceAccount>("default", "default") is not null);
        Assert.That(failures, Is.Positive);
    }
}

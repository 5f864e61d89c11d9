using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.Tests;

/// <summary>Goal: an outage holds up only the controllers that it concerns, and only while it lasts.</summary>
[Category("Long")]
internal sealed class OutageTests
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

        await TestCluster.UntilAsync("a failed list", () => Task.FromResult(Volatile.Read(ref failures) > 0));
        await TestCluster.UntilAsync("the default service account", async () =>
            await cluster.Client.FindAsync<ServiceAccount>("default", "default") is not null);
    }

    [Test]
    public async Task Write_ThatTheServerKeepsFailing_IsRetriedWithinSeconds()
    {
        // With the usual rate limit, so many attempts take hours.
        int failuresLeft = 30;
        Status? Refuse(ApiRequest request) =>
            request is { Verb: ApiVerb.Create, Kind.Plural: "serviceaccounts", Namespace: "default" }
            && Interlocked.Decrement(ref failuresLeft) >= 0
                ? new Status { Code = 500, Message = "database space exceeded" }
                : null;

        await using TestCluster cluster =
            await TestCluster.StartAsync(new FastTime(), interference: new() { Refuse = Refuse });

        await TestCluster.UntilAsync("the default service account", async () =>
            await cluster.Client.FindAsync<ServiceAccount>("default", "default") is not null);
        Assert.That(failuresLeft, Is.Negative);
    }

    private sealed class FastTime : TimeProvider
    {
        private const int Factor = 200;

        public override long TimestampFrequency => base.TimestampFrequency / Factor;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            new FastTimer(base.CreateTimer(callback, state, Shorten(dueTime), Shorten(period)));

        private static TimeSpan Shorten(TimeSpan time) => time > TimeSpan.Zero ? time / Factor : time;

        private sealed class FastTimer(ITimer inner) : ITimer
        {
            public bool Change(TimeSpan dueTime, TimeSpan period) => inner.Change(Shorten(dueTime), Shorten(period));

            public void Dispose() => inner.Dispose();

            public ValueTask DisposeAsync() => inner.DisposeAsync();
        }
    }
}

using Keelson.Objects.AppsV1;
using Keelson.Support;
using Microsoft.Extensions.Logging;

namespace Keelson.Testing.Tests;

/// <summary>A cluster for each test. Its components must log no error.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public abstract class ClusterFixture
{
    internal const string Web = """
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web}
        spec:
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec: {containers: [{name: web, image: nginx, livenessProbe: {tcpSocket: {port: 80}}}]}
        """;

    private readonly RecordingLoggers _errors = new();

    protected TestCluster Cluster { get; private set; } = null!;

    protected ApiClient Client => Cluster.Client;

    protected virtual TimeSpan WaitTimeout => TimeSpan.FromMinutes(2);

    protected virtual int DevicesPerNode => 0;

    [SetUp]
    public async Task StartClusterAsync() => Cluster = await TestCluster.StartAsync(new()
    {
        WaitTimeout = WaitTimeout,
        DevicesPerNode = DevicesPerNode,
        LoggerFactory = new LoggerFactory([_errors], new LoggerFilterOptions { MinLevel = LogLevel.Error }),
    });

    [TearDown]
    public async Task StopClusterAsync()
    {
        await Cluster.DisposeAsync();
        Assert.That(WithoutNativeCalls.Attempts, Is.Empty);
        Assert.That(_errors.Lines, Is.Empty);
    }

    protected static async Task<string> MessageOfAsync<TException>(Func<Task> call)
        where TException : Exception
    {
        try
        {
            await call();
        }
        catch (TException exception)
        {
            return exception.Message;
        }

        throw new AssertionException($"expected {typeof(TException).Name}");
    }

    protected Task SettleAsync() => Cluster.AdvanceAsync(TimeSpan.Zero);

    protected async Task<Pod> RunWebAsync()
    {
        await Cluster.ApplyAsync(Web);
        await Cluster.WaitForConditionAsync<Deployment>("default", "web", "Available");
        return (await Client.ListAsync<Pod>()).Items.Single();
    }
}

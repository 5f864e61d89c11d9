using System.Collections.Concurrent;
using Keelson.Operators;
using Keelson.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Keelson.Testing.Tests.Operators;

/// <summary>Operators whose reconciler of Secrets does what the test says.</summary>
public abstract class OperatorFixture : ClusterFixture
{
    private readonly ConcurrentQueue<string> _calls = [];

    protected RecordingLoggers Log { get; } = new();

    protected Func<Secret, CancellationToken, Task<ReconcileResult>> Script { get; set; } =
        static (_, _) => Task.FromResult(ReconcileResult.Done);

    protected Task<IHost> StartAsync(Action<OperatorBuilder> describe, Action<OperatorOptions>? configure = null) =>
        new HostBuilder()
            .UseDefaultServiceProvider(static options => options.ValidateScopes = options.ValidateOnBuild = true)
            .ConfigureLogging(logging => logging.AddProvider(Log))
            .ConfigureServices(services => describe(services
                .AddSingleton(Client).AddSingleton(Cluster.Clock).AddSingleton(this).AddOperator("test", configure)))
            .StartAsync();

    protected Task<Secret> CreateSecretAsync(string name, string space = "default", string team = "a") =>
        Client.CreateAsync(new Secret
        {
            Metadata = { Namespace = space, Name = name, Labels = new() { ["team"] = team } },
        });

    /// <summary>The calls since the last time, and within a further time.</summary>
    protected async Task<string> TakeCallsAsync(TimeSpan within = default)
    {
        await Cluster.AdvanceAsync(within);
        string calls = string.Join(' ', _calls.Order());
        _calls.Clear();
        return calls;
    }

    protected sealed class Scripted(OperatorFixture test) : IReconciler<Secret>, IFinalizer<Secret>
    {
        public Task<ReconcileResult> ReconcileAsync(Secret resource, CancellationToken cancellation)
        {
            test._calls.Enqueue(resource.Metadata.Name);
            return test.Script(resource, cancellation);
        }

        public Task<ReconcileResult> FinalizeAsync(Secret resource, CancellationToken cancellation)
        {
            test._calls.Enqueue($"finalize:{resource.Metadata.Name}");
            return test.Script(resource, cancellation);
        }
    }
}

using Keelson.Hosting;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Manifests;
using Keelson.Objects.CoreV1;
using Keelson.Testing.Clocks;
using Keelson.Testing.Manifests;
using Keelson.Testing.Running;
using Keelson.Testing.Waits;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Testing;

/// <summary>
/// A Kubernetes cluster in this process: a store in memory, the API server, controllers, the scheduler and simulated
/// nodes. Clusters are independent of each other, and safe for parallel use.
/// </summary>
public sealed partial class TestCluster : IAsyncDisposable
{
    /// <summary>For the cluster's own work, however short the test wants its waits to be.</summary>
    private static readonly TimeSpan WorkTimeout = TimeSpan.FromMinutes(2);

    private readonly ControlPlaneHost _host;
    private readonly ClusterFolder _folder;
    private readonly AdvancingClock _clock;
    private readonly ClusterWatches _watches;
    private readonly ConditionPoller _poller;
    private readonly ConditionPoller _ownPoller;

    /// <summary>Advances and faults happen one at a time.</summary>
    private readonly SemaphoreSlim _turn = new(1);
    private bool _isDisposed;

    private TestCluster(ControlPlaneHost host, ClusterFolder folder, AdvancingClock clock, TimeSpan waitTimeout)
    {
        (_host, _folder, _clock) = (host, folder, clock);
        Client = CreateClient(ClusterFolder.Admin, ClusterFolder.AdminGroup);
        _watches = new ClusterWatches(host, clock);
        _poller = new ConditionPoller(Client, clock.Failures, waitTimeout);
        _ownPoller = new ConditionPoller(Client, clock.Failures, WorkTimeout);
    }

    /// <summary>An administrator's client.</summary>
    public ApiClient Client { get; }

    /// <summary>An administrator's kubeconfig, for other client libraries, kubectl and helm.</summary>
    public string KubeconfigPath => _folder.Kubeconfig;

    /// <summary>
    /// The cluster's time, for the code under test. It runs by itself, and <see cref="AdvanceAsync"/> adds to it.
    /// </summary>
    public TimeProvider Clock => _clock;

    /// <summary>Starts a cluster, and returns when it can run pods.</summary>
    /// <exception cref="ArgumentOutOfRangeException">An option is out of its range.</exception>
    public static Task<TestCluster> StartAsync(
        TestClusterOptions? options = null, CancellationToken cancellation = default)
    {
        options ??= new();
        ArgumentOutOfRangeException.ThrowIfNegative(options.NodeCount);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(options.NodeCount, ushort.MaxValue);
        ArgumentOutOfRangeException.ThrowIfLessThan(options.Version, KubernetesVersion.Oldest);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(options.Version, KubernetesVersion.Newest);
        ArgumentOutOfRangeException.ThrowIfLessThan(options.WaitTimeout, Timeout.InfiniteTimeSpan);
        // The cluster must not run on the synchronization context of a test framework.
        return Task.Run(() => StartOnPoolAsync(options, cancellation), cancellation);
    }

    /// <summary>A client with only the permissions that RBAC gives this user.</summary>
    /// <param name="user">For a service account: <c>system:serviceaccount:NAMESPACE:NAME</c>.</param>
    /// <param name="groups">In addition to those of all users or service accounts.</param>
    public ApiClient CreateClient(string user, params string[] groups)
    {
        ArgumentException.ThrowIfNullOrEmpty(user);
        return IfRunning(_host).Components.ClientOf(user, groups);
    }

    /// <summary>
    /// Applies objects, as <c>kubectl apply --server-side --force-conflicts</c> does. Namespaces and custom resource
    /// definitions come first, and are usable before the rest is applied.
    /// </summary>
    /// <param name="manifests">YAML documents, or JSON. The namespace is <c>default</c> unless they name one.</param>
    /// <exception cref="FormatException">The text is invalid; nothing was applied.</exception>
    /// <exception cref="ApiException">An object was refused; those before it stay.</exception>
    public async Task ApplyAsync(string manifests, CancellationToken cancellation = default) =>
        await CreateApplier().ApplyAsync(
            ManifestObject.Parse(manifests, nameof(manifests), "; ApplyFilesAsync takes paths"), cancellation);

    /// <summary>Applies a file, or the YAML and JSON files in a directory, like <see cref="ApplyAsync"/>.</summary>
    /// <inheritdoc cref="ApplyAsync" path="/exception"/>
    public async Task ApplyFilesAsync(string path, CancellationToken cancellation = default) =>
        await CreateApplier().ApplyAsync(ManifestObject.Load(path), cancellation);

    /// <summary>
    /// Lets time pass. <see cref="Clock"/> moves from timer to timer, and at each the cluster finishes its work, as do
    /// operators of Keelson.Operators that use its clock and client. With zero it only waits for that work.
    /// </summary>
    /// <remarks>After 10,000 stops the rest takes 1,000 steps at most, so timers may then fire late.</remarks>
    /// <exception cref="TimeoutException">Something writes without end.</exception>
    public Task AdvanceAsync(TimeSpan duration, CancellationToken cancellation = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(duration, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(
            duration, DateTimeOffset.MaxValue.AddYears(-1000) - Clock.GetUtcNow());
        return ChangeAsync(() => _clock.AdvanceAsync(duration, () => SettleAsync(cancellation)), cancellation);
    }

    /// <summary>Stops the cluster, and deletes its files.</summary>
    public async ValueTask DisposeAsync()
    {
        if (!Interlocked.Exchange(ref _isDisposed, true))
        {
            using ClusterFolder folder = _folder;
            await Task.Run(StopAsync);
        }
    }

    private static async Task<TestCluster> StartOnPoolAsync(TestClusterOptions options, CancellationToken cancellation)
    {
        var clock = new AdvancingClock();
        var context = new HostContext(clock)
        {
            CertificateTime = TimeProvider.System,
            LoggerOf = name => options.LoggerFactory?.CreateLogger($"Keelson.{name}") ?? NullLogger.Instance,
        };
        var started = new DisposalStack();
        try
        {
            ClusterFolder folder = started.Push(new ClusterFolder());
            folder.WriteCredentials();
            ControlPlaneHost host = started.Push(
                await ControlPlaneHost.StartAsync(Configure(options, folder), context, administer: null, cancellation));
            folder.WriteKubeconfig(host.Server);
            var cluster = new TestCluster(host, folder, clock, options.WaitTimeout);
            await cluster._ownPoller.WaitForObjectAsync<ServiceAccount>(
                new("default", "default"), static found => found is not null, "exist", cancellation);
            await cluster.SettleAsync(cancellation);
            return cluster;
        }
        catch
        {
            await started.DisposeAsync();
            throw;
        }
    }

    private static ControlPlaneOptions Configure(TestClusterOptions options, ClusterFolder folder) => new()
    {
        DataDirectory = folder.Root,
        Store = new() { IsInMemory = true },
        SimulatedNodes = options.NodeCount,
        SimulatedDevices = options.DevicesPerNode,
        ConfigureApiServer = api => api with { TokenFile = folder.Tokens, EmulatedVersion = options.Version },
        // The limit would count real seconds, which an advance does not wait for.
        Evictions = new() { NodeEvictionRate = double.PositiveInfinity },
    };

    private async Task StopAsync()
    {
        // An advance ends at its next stop.
        await _turn.WaitAsync();
        _turn.Release();
        await _host.DisposeAsync();
    }

    private T IfRunning<T>(T part)
    {
        ObjectDisposedException.ThrowIf(Volatile.Read(ref _isDisposed), this);
        return part;
    }

    private ManifestApplier CreateApplier() => new(IfRunning(Client), _ownPoller);

    /// <summary>Makes a change while the cluster rests, and waits for its consequences.</summary>
    private async Task ChangeAsync(Func<Task> change, CancellationToken cancellation)
    {
        await _turn.WaitAsync(cancellation);
        try
        {
            await SettleAsync(cancellation);
            await Task.Run(change, cancellation);
            await SettleAsync(cancellation);
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task SettleAsync(CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(WorkTimeout);
        try
        {
            await IfRunning(_watches).SettleAsync(limit.Token);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new TimeoutException(
                $"The cluster was still busy after {WorkTimeout.TotalSeconds} s. Look for a controller that changes "
                + "an object each time it runs, for example by writing the time into its status.");
        }
    }
}

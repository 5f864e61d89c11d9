using System.Globalization;
using Keelson.Base.Tasks;
using Keelson.Client;
using Keelson.Client.Machines;
using Keelson.Hosting.Clients;
using Keelson.Hosting.Local;
using Keelson.NodeAgent.Logging;
using Keelson.NodeAgent.Offline;
using Keelson.Objects.CoreV1;
using Keelson.Rpc.Server;
using Keelson.StoreServer.Logging;

namespace Keelson.Hosting.Nodes;

/// <summary>
/// Gets a node's credentials and finds out whether it is offline, both in the background. It records the result for
/// <c>keelson status</c>.
/// </summary>
internal sealed class NodeContact : IAsyncDisposable
{
    /// <summary>A certificate that the masters refuse to renew needs a person.</summary>
    private static readonly TimeSpan RefusalDelay = TimeSpan.FromSeconds(30);

    private readonly MachineNodeOptions _node;
    private readonly ClientOptions _access;
    private readonly Func<CancellationToken, Task> _prepare;
    private readonly Lazy<ApiClient> _direct;
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _refused = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Task _running;
    private volatile Exception? _refusal;

    /// <param name="prepare">Returns when the kubeconfig is usable.</param>
    public NodeContact(MachineNodeOptions node, ClientOptions access, Func<CancellationToken, Task> prepare)
    {
        (_node, _access, _prepare) = (node, access, prepare);
        _direct = new(() => Connect(access), LazyThreadSafetyMode.PublicationOnly);
        Masters = new MasterContact(access.Time);
        Masters.Changed += Record;
        Client = Observe(() => Direct.Connection);
        Prepared = PrepareAsync(_stop.Token);
        _running = Masters.RunAsync(ProbeAsync, _stop.Token);
    }

    public MasterContact Masters { get; }

    /// <summary>Completes when the node has its credentials. It fails if the node has to end without them.</summary>
    public Task Prepared { get; }

    /// <summary>The node's client, whose requests may fail at once while the node is offline.</summary>
    public ApiClient Client { get; }

    /// <summary>The same client, for requests that are also sent while the node is offline.</summary>
    public ApiClient Direct => _direct.Value;

    /// <summary>Whether the node is offline because the masters say that its machine was removed.</summary>
    public bool IsRemoved =>
        Masters is { IsOffline: true, Failure: { } refusal } && MachineRegister.ProvesRemoval(refusal);

    /// <summary>Since when the node in this data directory is offline; null if it is not.</summary>
    public static DateTimeOffset? FindOfflineSince(string directory) =>
        HintFile.Offline.Read(directory) is [var text, ..]
        && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out DateTimeOffset since) ? since : null;

    /// <summary>What its request got when it last went offline; null if that is not known.</summary>
    public static string? FindOfflineReason(string directory) => HintFile.Offline.Read(directory).ElementAtOrDefault(1);

    /// <summary>As <see cref="Client"/>, but acts as another user.</summary>
    public ApiClient ConnectAs(string user)
    {
        var client =
            new Lazy<ApiClient>(() => Connect(_access with { ActsAs = user }), LazyThreadSafetyMode.PublicationOnly);
        return Observe(() => client.Value.Connection);
    }

    /// <summary>Returns when <paramref name="wanted"/> does, unless the node cannot get its credentials.</summary>
    public async Task WaitAsync(Task wanted)
    {
        await await Task.WhenAny(wanted, Prepared, _running);
        await await Task.WhenAny(wanted, _running);
    }

    /// <summary>
    /// For the time before the registration, which may be months: replaces a certificate that expires meanwhile. Runs
    /// until it is cancelled.
    /// </summary>
    public async Task KeepPreparedAsync(CancellationToken cancellation)
    {
        await Prepared.WaitAsync(cancellation);
        while (true)
        {
            await Task.Delay(RefusalDelay, _access.Time, cancellation);
            await PrepareAsync(cancellation);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        // They end by that cancellation, and those who have waited for them have got any other failure.
        await Task.WhenAll(Prepared, _running).IgnoreFailure();
        _stop.Dispose();
    }

    private static ApiClient Connect(ClientOptions access) =>
        ApiClient.Connect(access).WithFieldManager(ComponentClients.NodeAgent);

    private ApiClient Observe(Func<IApiConnection> connect) =>
        new(new ContactConnection(Masters, connect) { FailsFast = _node.StartsOffline });

    /// <summary>A node that once had a certificate runs its pods on, although it gets no new one.</summary>
    private async Task PrepareAsync(CancellationToken stop)
    {
        while (true)
        {
            try
            {
                await _prepare(stop);
                _access.Logger.Recovered(nameof(NodeLogMessages.CertificateNotRenewed));
                return;
            }
            catch (Exception exception) when (exception is IOException or ApiException
                && _node.StartsOffline && File.Exists(_access.Kubeconfig))
            {
                _refusal = exception;
                _refused.TrySetResult();
                _access.Logger.CertificateNotRenewed(exception.Message);
            }

            await Task.Delay(RefusalDelay, _access.Time, stop);
        }
    }

    private async Task ProbeAsync(CancellationToken cancellation)
    {
        await await Task.WhenAny(Prepared, _refused.Task).WaitAsync(cancellation);
        if (!Prepared.IsCompleted)
        {
            throw _refusal!;
        }

        await Direct.GetAsync<Node>("", _node.Name, cancellation);
    }

    /// <summary>The first time counts, also across restarts.</summary>
    private void Record()
    {
        DateTimeOffset? since = FindOfflineSince(_node.DataDirectory);
        try
        {
            if (Masters.IsOffline)
            {
                _access.Logger.NodeOffline(Masters.Reason);
                since ??= _access.Time.GetUtcNow() - Masters.Silence;
                Directory.CreateDirectory(_node.NodeDirectory);
                HintFile.Offline.Write(_node.DataDirectory, [$"{since:u}", Masters.Reason.ReplaceLineEndings(" ")]);
            }
            else if (since is not null)
            {
                _access.Logger.NodeOnline($"{since:u}");
                OwnFiles.Delete(_node.DataDirectory, [HintFile.Offline.Name]);
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            string path = HintFile.Offline.PathIn(_node.DataDirectory);
            _access.Logger.LogWarnings([$"{path} was not updated: {exception.Message}"]);
        }
    }
}

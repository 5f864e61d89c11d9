using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using Keelson.Bench.Scale.Clients;
using Keelson.Bench.Scale.Nodes;
using Keelson.Bench.Scale.Servers;
using Keelson.Bench.Scale.Wire;

namespace Keelson.Bench.Scale.Runs;

/// <summary>Takes a fresh control plane through all phases.</summary>
internal sealed class ScaleRun : IAsyncDisposable
{
    private const int JoinsAtOnce = 16;
    private const int ProgressSeconds = 10;
    private const int SettleSecondsMax = 10;
    private const int ControlSecondsMax = 30;

    private readonly ControlPlane _plane;
    private readonly ScaleOptions _options;
    private readonly Action<string> _progress;
    private readonly RunScope _scope;
    private readonly PodLedger _pods;
    private readonly PhaseMeter _meter;
    private readonly Traffic _traffic = new();
    private readonly Counter _joined = new();
    private readonly ConcurrentQueue<ApiSession> _sessions = [];
    private readonly List<PhaseResult> _phases = [];
    private string _phase = "boot";

    private ScaleRun(ControlPlane plane, ScaleOptions options, Action<string> progress)
    {
        (_plane, _options, _progress) = (plane, options, progress);
        _scope = new RunScope(TimeSpan.FromSeconds(options.DeadlineSeconds));
        _pods = new PodLedger(_traffic.PodStarts);
        _meter = new PhaseMeter(plane, _traffic);
    }

    private NodeProfile Profile => _options.Mode == NodeProfile.Agent.Name ? NodeProfile.Agent : NodeProfile.Kubelet;

    private string State =>
        $"{_phase}: {_joined.Value} nodes, {_traffic.NotReady.Count} NotReady, "
        + $"{_pods.Started.Value}/{_pods.Started.Value + _pods.Pending.Value} pods, "
        + $"{_traffic.OpenWatches.Value}/{_traffic.WantedWatches.Value} watches";

    private string Errors => $"{_traffic.Errors.Value} errors, last {_traffic.LastError}";

    public static async Task<RunResult> MeasureAsync(
        string server, Func<ControlPlane> create, ScaleOptions options, Action<string> progress)
    {
        RunResult result = new(server, options);
        try
        {
            await using ScaleRun run = new(create(), options, progress);
            return await run.TryRunAsync() is { } error
                ? result with { Error = error }
                : result with { Phases = run._phases, NotReadyNodes = run._traffic.NotReady.Count };
        }
        catch (Exception error) when (error is IOException or System.ComponentModel.Win32Exception)
        {
            return result with { Error = error.Message };
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _scope.DisposeAsync();
        _plane.Dispose();
        foreach (ApiSession session in _sessions)
        {
            session.Dispose();
        }
    }

    /// <returns>Why the run failed; null if it finished.</returns>
    private async Task<string?> TryRunAsync()
    {
        _scope.Start(MonitorAsync);
        try
        {
            await RunPhasesAsync();
            _scope.Stop.ThrowIfCancellationRequested();
            return null;
        }
        catch (Exception error)
        {
            string reason = _scope.Error?.Message ?? (_scope.Stop.IsCancellationRequested
                ? $"not finished within the deadline of {_options.DeadlineSeconds} s"
                : error.Message);
            return $"{reason}\nin phase {State}" + (_traffic.Errors.Value > 0 ? $"; {Errors}" : "");
        }
    }

    private async Task RunPhasesAsync()
    {
        ApiSession administrator =
            Connect(_plane.Pki.Issue(ControlPlane.Administrator), WireFormat.Protobuf, ("user-agent", "bench-scale"));
        Workload workload = new(_options, administrator, _scope, _pods);
        await _plane.StartAsync(_scope.Stop);
        await workload.PrepareAsync(Profile);
        await RunPhaseAsync("join", JoinAsync);
        if (_options.IdleSeconds > 0)
        {
            await RunPhaseAsync("idle", () => PauseAsync(_options.IdleSeconds));
        }

        await RunPhaseAsync("start", workload.DeployAsync);
        if (_options.SteadySeconds > 0)
        {
            await RunPhaseAsync("steady", workload.ChurnAsync);
        }

        if (_options.RestSeconds > 0)
        {
            // What the joins and the burst of pods have left behind, as work or as garbage, is gone in the control.
            await RunPhaseAsync("rest", () => PauseAsync(_options.RestSeconds));
            await RunPhaseAsync("control", () => PauseAsync(Math.Min(_options.RestSeconds, ControlSecondsMax)));
        }

        if (_options.Restart)
        {
            await RunPhaseAsync("restart", () => RestartAsync(workload));
            await RunPhaseAsync("grace", () => PauseAsync(_options.GraceSeconds));
        }

        await RunPhaseAsync("list", workload.VerifyAsync);
    }

    private async Task RunPhaseAsync(string name, Func<Task> work)
    {
        _phase = name;
        _progress(State);
        async Task MeasurePhaseAsync() => _phases.Add(await _meter.MeasureAsync(name, work));
        await (_options.PerfFile is { } file && name == _options.PerfPhase
            ? PerfRecording.RecordAsync(_plane.ProcessIds, file, MeasurePhaseAsync)
            : MeasurePhaseAsync());
    }

    private async Task JoinAsync()
    {
        X509Certificate2 proxy = _plane.Pki.Issue($"CN={Profile.NetworkUser}");
        ParallelOptions limits = new() { MaxDegreeOfParallelism = JoinsAtOnce, CancellationToken = _scope.Stop };
        await Parallel.ForAsync(0, _options.Nodes, limits, async (number, _) =>
        {
            X509Certificate2 own = _plane.Pki.Issue($"CN=system:node:{NodeContext.NameOf(number)}, O=system:nodes");
            ApiSession network = Profile.ImpersonatesNetworkUser ? Connect(own, Profile.NetworkUser) : Connect(proxy);
            await new PlayedNode(new NodeContext(number, Profile, Connect(own), _scope, _pods), network).JoinAsync();
            foreach (IPEndPoint master in _options.Tunnels ? _plane.Addresses : [])
            {
                PlayedTunnel tunnel = new(NodeContext.NameOf(number), master, _plane.Pki.TlsFor(own));
                _scope.Start(() => tunnel.RunAsync(_scope.Stop));
                await tunnel.Opened.WaitAsync(_scope.Stop);
            }

            _joined.Add();
        });
        await WaitForWatchesAsync();

        // The controllers' work on new nodes is no idle load.
        await PauseAsync(Math.Min(_options.IdleSeconds, SettleSecondsMax));
    }

    /// <summary>Lasts until a new pod has run, which needs every component, and all watches are open again.</summary>
    private async Task RestartAsync(Workload workload)
    {
        await _plane.InterruptAsync(_scope.Stop);
        await workload.ReplacePodAsync();
        await workload.WaitForPodsAsync();
        await WaitForWatchesAsync();
    }

    private ApiSession Connect(X509Certificate2 certificate, string? impersonatedUser = null) =>
        impersonatedUser is null
            ? Connect(certificate, Profile.Format, ("user-agent", Profile.Name))
            : Connect(
                certificate, Profile.Format, ("user-agent", Profile.Name), ("impersonate-user", impersonatedUser));

    private ApiSession Connect(X509Certificate2 certificate, WireFormat format, params (string, string)[] headers)
    {
        Http2Client client =
            new(_plane.Addresses, _plane.Pki.TlsFor(certificate), [("accept", format.MediaType), .. headers]);
        ApiSession session = new(client, format, _traffic);
        _sessions.Enqueue(session);
        return session;
    }

    /// <summary>In a large cluster, a few watches are always being renewed after their timeout.</summary>
    private Task WaitForWatchesAsync() =>
        _scope.WaitUntilAsync(() => _traffic.OpenWatches.Value >= _traffic.WantedWatches.Value * 0.999);

    private Task PauseAsync(int seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), _scope.Stop);

    private async Task MonitorAsync()
    {
        long began = Stopwatch.GetTimestamp();
        long errorsShown = 0;
        for (int tick = 1; ; tick++)
        {
            await PauseAsync(1);
            (double cpu, long bytes) = _meter.Sample();
            if (tick % ProgressSeconds != 0)
            {
                continue;
            }

            _progress(
                $"{Stopwatch.GetElapsedTime(began).TotalSeconds,5:F0} s {State}; "
                + $"servers {cpu:F0} CPU s, {bytes / 1e6:F0} MB; generator "
                + $"{Environment.CpuUsage.TotalTime.TotalSeconds:F0} CPU s, {Environment.WorkingSet / 1e6:F0} MB");
            long errors = _traffic.Errors.Value;
            if (errors > 0 && errors != errorsShown)
            {
                _progress($"        {Errors}");
            }

            errorsShown = errors;
        }
    }
}

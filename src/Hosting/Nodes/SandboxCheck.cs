using Keelson.Base.Tasks;
using Keelson.Hosting.Local;
using Keelson.NodeAgent.Cri;
using Keelson.NodeAgent.Runtime;
using Keelson.StoreServer.Logging;

namespace Keelson.Hosting.Nodes;

/// <summary>Tells <c>keelson status</c> why no pod can start, from a node's start until one can.</summary>
internal sealed class SandboxCheck(IContainerRuntime runtime, Troubles troubles, HostContext context) : IAsyncDisposable
{
    private const string Key = "no-sandbox";
    private const string Verdict = "no pod can start: ";

    /// <summary>A pull from a registry that is silent takes minutes to fail.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    /// <summary>As often as a pod tries to get its sandbox.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    private readonly CancellationTokenSource _stop = new();
    private Task _retries = Task.CompletedTask;

    /// <summary>What the node in this data directory has found; null if pods can start.</summary>
    public static Trouble? FindTrouble(string directory) => Troubles.Find(directory, Key);

    /// <summary>Returns with the first verdict, so that a node that is ready has one.</summary>
    public async Task StartAsync()
    {
        Task<string?> trial = new TrialSandbox(runtime).FindErrorAsync(hasPodNetwork: false, _stop.Token);
        // A trial that takes longer goes on below.
        await trial.WaitAsync(Patience, context.Time).IgnoreFailure();
        string? error = trial.IsCompleted ? await trial
            : $"the container runtime has made no sandbox in {Patience.TotalSeconds} s, and may wait for a registry";
        if (error is not null)
        {
            context.LoggerOf("Node").LogWarnings([Verdict + error]);
            Report(error);
            _retries = RetryAsync(trial);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        // The retries end by that cancellation.
        await _retries.IgnoreFailure();
        _stop.Dispose();
        troubles.Clear(Key);
    }

    private async Task RetryAsync(Task<string?> trial)
    {
        while (await trial is { } error)
        {
            Report(error);
            await Task.Delay(RetryDelay, context.Time, _stop.Token);
            trial = new TrialSandbox(runtime).FindErrorAsync(hasPodNetwork: false, _stop.Token);
        }

        troubles.Clear(Key);
    }

    private void Report(string error)
    {
        string advice = PauseImage.NameIn(error) is [_, ..] image
            ? $"make the registry of {image} reachable, or put its archive into --images-dir and restart the service"
            : "correct that in the container runtime; the node tries again by itself";
        troubles.Report(Key, new Trouble("pods", Verdict + error, advice));
    }
}

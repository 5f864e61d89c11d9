using Keelson.Base.Tasks;
using Keelson.NodeAgent.Context;

namespace Keelson.NodeAgent.Checks;

/// <summary>
/// Keeps one <see cref="CheckSandbox"/> while any check is under way. A check whose caller never ends it lapses.
/// </summary>
/// <param name="findPlugin">Gives the type of the node's network plugin.</param>
internal sealed class SharedSandbox(AgentContext agent, Func<string> findPlugin) : IAsyncDisposable
{
    /// <summary>A master begins the check on all its nodes before it goes on with any.</summary>
    private static readonly TimeSpan Lapse = TimeSpan.FromMinutes(3);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, ITimer> _checks = [];
    private (Task<CheckSandbox> Starting, CancellationTokenSource Stop)? _current;
    private Task _removal = Task.CompletedTask;
    private bool _isDisposed;

    /// <summary>Begins the check with this ID, unless it is under way.</summary>
    public Task<CheckSandbox> UseAsync(string id)
    {
        lock (_lock)
        {
            if (_isDisposed)
            {
                throw new IOException("the node's agent is stopping");
            }

            if (!_checks.ContainsKey(id))
            {
                _checks[id] = agent.Time.CreateTimer(state => _ = EndAsync(id), null, Lapse, Timeout.InfiniteTimeSpan);
            }

            if (_current is null)
            {
                var stop = new CancellationTokenSource();
                _current = (StartAsync(_removal, stop.Token), stop);
            }

            return _current.Value.Starting;
        }
    }

    /// <summary>After the last check, it completes when the sandbox is gone.</summary>
    public Task EndAsync(string id)
    {
        lock (_lock)
        {
            if (_checks.Remove(id, out ITimer? lapse))
            {
                lapse.Dispose();
            }

            if (_checks.Count == 0 && _current is { } last)
            {
                (_current, _removal) = (null, RemoveAsync(last.Starting, last.Stop));
            }

            return _removal;
        }
    }

    public async ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _checks.Keys.ToList().ForEach(id => _ = EndAsync(id));
        }

        // The agent's next start removes a sandbox that a runtime which hangs has kept.
        await _removal.WaitAtMost(CheckPages.Patience, agent.Time);
    }

    private static async Task RemoveAsync(Task<CheckSandbox> starting, CancellationTokenSource stop)
    {
        await Task.Yield();
        using CancellationTokenSource owned = stop;
        await stop.CancelAsync();
        // The next check tries the removal again, and reports its failure.
        await (await starting).DisposeAsync().AsTask().IgnoreFailure();
    }

    private async Task<CheckSandbox> StartAsync(Task earlierRemoval, CancellationToken stop)
    {
        await Task.Yield();
        await earlierRemoval;
        var sandbox = new CheckSandbox(agent);
        await sandbox.StartAsync(findPlugin(), stop);
        return sandbox;
    }
}

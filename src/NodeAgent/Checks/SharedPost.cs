using Keelson.Base.Tasks;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Network;

namespace Keelson.NodeAgent.Checks;

/// <summary>
/// Keeps one <see cref="CheckPost"/> while any check is under way. A check whose caller never ends it lapses.
/// </summary>
internal sealed class SharedPost(AgentContext agent, NodeNetwork? network) : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, ITimer> _checks = [];
    private Task<CheckPost>? _current;
    private Task _closing = Task.CompletedTask;
    private bool _isDisposed;

    /// <summary>Begins the check with this ID, unless it is under way.</summary>
    public Task<CheckPost> UseAsync(string id)
    {
        lock (_lock)
        {
            if (_isDisposed)
            {
                throw new IOException("the node's agent is stopping");
            }

            if (!_checks.ContainsKey(id))
            {
                _checks[id] =
                    agent.Time.CreateTimer(state => _ = EndAsync(id), null, CheckPages.Lapse, Timeout.InfiniteTimeSpan);
            }

            return _current ??= OpenAsync(_closing);
        }
    }

    /// <summary>After the last check, it completes when the post is gone.</summary>
    public Task EndAsync(string id)
    {
        lock (_lock)
        {
            if (_checks.Remove(id, out ITimer? lapse))
            {
                lapse.Dispose();
            }

            if (_checks.Count == 0 && _current is not null)
            {
                (_closing, _current) = (CloseAsync(), null);
            }

            return _closing;
        }
    }

    public async ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _checks.Keys.ToList().ForEach(id => _ = EndAsync(id));
        }

        await _closing;
    }

    /// <summary>Called under the lock, which it leaves after it has taken the present post.</summary>
    private async Task CloseAsync()
    {
        Task<CheckPost> opening = _current!;
        await Task.Yield();
        // The next post removes a link that this one leaves, and reports it if it cannot.
        await (await opening).DisposeAsync().AsTask().IgnoreFailure();
    }

    private async Task<CheckPost> OpenAsync(Task earlier)
    {
        await Task.Yield();
        await earlier;
        var post = new CheckPost();
        await post.OpenAsync(agent, network);
        return post;
    }
}

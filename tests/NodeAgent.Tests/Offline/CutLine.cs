using System.Runtime.CompilerServices;
using Keelson.Client;
using Keelson.NodeAgent.Offline;

namespace Keelson.NodeAgent.Tests.Offline;

/// <summary>A node's connection that a test can cut, with a contact that decides fifty times as fast.</summary>
internal sealed class CutLine : IApiConnection, IAsyncDisposable
{
    private readonly IApiConnection _masters;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;
    private volatile bool _isCut;

    public CutLine(ApiClient client, bool isCut)
    {
        (_masters, _isCut) = (client.Connection, isCut);
        Contact = new MasterContact(new FastTime(() => _isCut));
        _running = Contact.RunAsync(token => new ApiClient(this).FindAsync<Node>("", "any", token), _stop.Token);
    }

    public MasterContact Contact { get; }

    public ApiClient Client => new(new ContactConnection(Contact, () => this) { FailsFast = true });

    /// <summary>Returns when the contact has noticed it.</summary>
    public Task SetAsync(bool isCut)
    {
        _isCut = isCut;
        return Volumes.TestClaims.UntilAsync(() => Contact.Decided.IsCompleted && Contact.IsOffline == isCut);
    }

    public Task<ApiDocument> SendAsync(ApiRequest request, CancellationToken cancellation) =>
        Enter().SendAsync(request, cancellation);

    public Task<ObjectList<KubernetesObject>> ListAsync(ListRequest request, CancellationToken cancellation) =>
        Enter().ListAsync(request, cancellation);

    public async IAsyncEnumerable<WatchEvent<KubernetesObject>> WatchAsync(
        ListRequest request, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await foreach (WatchEvent<KubernetesObject> next in Enter().WatchAsync(request, cancellation))
        {
            Enter();
            yield return next;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await VirtualThread.CatchAsync(_running);
        _stop.Dispose();
    }

    private IApiConnection Enter() => _isCut ? throw new HttpRequestException("no route to host") : _masters;

    /// <summary>The patience with a probe stays, unless the line is cut: the test's machine may be busy.</summary>
    private sealed class FastTime(Func<bool> isFast) : TimeProvider
    {
        private const int Factor = 50;

        public override long TimestampFrequency => base.TimestampFrequency / Factor;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            bool isProbeLimit = dueTime.TotalSeconds is 5 or 20;
            return base.CreateTimer(callback, state, isProbeLimit && !isFast() ? dueTime : dueTime / Factor, period);
        }
    }
}

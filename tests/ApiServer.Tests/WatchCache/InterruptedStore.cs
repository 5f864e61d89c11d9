using System.Reflection;
using System.Runtime.CompilerServices;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.ApiServer.Tests.WatchCache;

/// <summary>A store whose first watch is silent and ends on request; everything else works normally.</summary>
internal class InterruptedStore : DispatchProxy
{
    private readonly TaskCompletionSource<RpcStatus> _end = new();
    private IKeyValueStore? _store;

    /// <summary>Called after a batch of a later watch was processed.</summary>
    public Action Taken { get; set; } = static () => { };

    /// <summary>The interruption lasts for at least this many watches.</summary>
    public int Failures { get; set; }

    /// <summary>How many were started.</summary>
    public int Watches { get; private set; }

    public static IKeyValueStore Over(IKeyValueStore store)
    {
        IKeyValueStore proxy = Create<IKeyValueStore, InterruptedStore>();
        ((InterruptedStore)proxy)._store = store;
        return proxy;
    }

    public void Interrupt(RpcStatus reason) => _end.SetResult(reason);

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
        targetMethod!.Name == nameof(IKeyValueStore.WatchAsync)
            ? WatchAsync((WatchCommand)args![0]!, (CancellationToken)args[1]!)
            : targetMethod.Invoke(_store, args);

    private async IAsyncEnumerable<WatchReply> WatchAsync(
        WatchCommand query, [EnumeratorCancellation] CancellationToken cancellation)
    {
        Watches++;
        if (!_end.Task.IsCompleted || Watches <= Failures)
        {
            yield return new WatchReply(default, []) { End = await _end.Task.WaitAsync(cancellation) };
            yield break;
        }

        await foreach (WatchReply batch in _store!.WatchAsync(query, cancellation))
        {
            yield return batch;
            Taken();
        }
    }
}

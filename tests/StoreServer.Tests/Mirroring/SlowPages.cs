using System.Reflection;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.StoreServer.Tests.Mirroring;

/// <summary>Passes all calls to a store; something happens before the first page of keys.</summary>
internal class SlowPages : DispatchProxy
{
    private IKeyValueStore? _store;
    private Func<Task>? _before;

    /// <summary>The most keys that a page has had.</summary>
    public int KeysMax { get; private set; }

    public static IKeyValueStore Create(IKeyValueStore store, Func<Task> before)
    {
        IKeyValueStore slow = Create<IKeyValueStore, SlowPages>();
        (((SlowPages)slow)._store, ((SlowPages)slow)._before) = (store, before);
        return slow;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
        args![0] is RangeCommand { CountOnly: false } page
            ? new ValueTask<RpcResult<RangeReply>>(ReadAsync(page, (CancellationToken)args[1]!))
            : targetMethod!.Invoke(_store, args);

    private async Task<RpcResult<RangeReply>> ReadAsync(RangeCommand page, CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref _before, null) is { } before)
        {
            await before();
        }

        RpcResult<RangeReply> result = await _store!.RangeAsync(page, cancellationToken);
        KeysMax = Math.Max(KeysMax, result.Value?.Values.Count ?? 0);
        return result;
    }
}

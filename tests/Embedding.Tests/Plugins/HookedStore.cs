using System.Reflection;
using Keelson.Store;

namespace Keelson.Embedding.Tests.Plugins;

/// <summary>Passes all calls to a store, and lets a test act before a response is returned.</summary>
public class HookedStore : DispatchProxy
{
    private IKeelsonStore? _store;
    private Action<string>? _returning;
    private string? _refused;

    /// <param name="refuses">The user has no right to the methods whose names begin so.</param>
    public static IKeelsonStore Create(IKeelsonStore store, Action<string> returning, string? refuses = null)
    {
        IKeelsonStore hooked = Create<IKeelsonStore, HookedStore>();
        (((HookedStore)hooked)._store, ((HookedStore)hooked)._returning) = (store, returning);
        ((HookedStore)hooked)._refused = refuses;
        return hooked;
    }

    /// <summary>The same data for another program, which shares no declarations with this one.</summary>
    public static IKeelsonStore Elsewhere(IKeelsonStore store) => Create(store, static _ => { });

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        if (_refused is not null && targetMethod!.Name.StartsWith(_refused, StringComparison.Ordinal))
        {
            throw new StoreException(StoreError.PermissionDenied);
        }

        object? response = targetMethod!.Invoke(_store, BindingFlags.DoNotWrapExceptions, null, args, null);
        _returning!(targetMethod.Name);
        return response;
    }
}

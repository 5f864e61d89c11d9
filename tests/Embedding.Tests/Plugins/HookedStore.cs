using System.Reflection;
using Keelson.Store;

namespace Keelson.Embedding.Tests.Plugins;

/// <summary>Passes all calls to a store, and lets a test act before a response is returned.</summary>
public class HookedStore : DispatchProxy
{
    private IKeelsonStore? _store;
    private Action<string>? _returning;

    public static IKeelsonStore Create(IKeelsonStore store, Action<string> returning)
    {
        IKeelsonStore hooked = Create<IKeelsonStore, HookedStore>();
        (((HookedStore)hooked)._store, ((HookedStore)hooked)._returning) = (store, returning);
        return hooked;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        object? response = targetMethod!.Invoke(_store, args);
        _returning!(targetMethod.Name);
        return response;
    }
}

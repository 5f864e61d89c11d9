using System.Reflection;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Tests;

/// <summary>A runtime whose calls are answered by a function of the method's name and its arguments.</summary>
public class ScriptedRuntime : DispatchProxy
{
    private Func<string, object?[], Task>? _response;

    public static IContainerRuntime Of(Func<string, object?[], Task> response)
    {
        IContainerRuntime proxy = Create<IContainerRuntime, ScriptedRuntime>();
        ((ScriptedRuntime)proxy)._response = response;
        return proxy;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
        _response!(targetMethod!.Name, args!);
}

using System.Reflection;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Tests.Workers;

/// <summary>A runtime that never answers one kind of call; everything else works.</summary>
public class StalledRuntime : DispatchProxy
{
    private readonly TaskCompletionSource<CancellationToken> _called =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private IContainerRuntime? _runtime;
    private string? _call;

    /// <summary>The task brings the token of the first such call.</summary>
    public static (IContainerRuntime Runtime, Task<CancellationToken> Asked) Over(
        IContainerRuntime runtime, string call)
    {
        IContainerRuntime proxy = Create<IContainerRuntime, StalledRuntime>();
        var stalled = (StalledRuntime)proxy;
        (stalled._runtime, stalled._call) = (runtime, call);
        return (proxy, stalled._called.Task);
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        if (targetMethod!.Name != _call)
        {
            return targetMethod.Invoke(_runtime, args);
        }

        var cancellation = (CancellationToken)args![^1]!;
        _called.TrySetResult(cancellation);
        return new TaskCompletionSource<string>().Task.WaitAsync(cancellation);
    }
}

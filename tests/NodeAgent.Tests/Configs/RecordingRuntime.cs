using System.Reflection;
using Keelson.NodeAgent.Cri;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Tests.Configs;

/// <summary>A runtime that notes the CRI messages for the sandboxes and containers that it makes.</summary>
public class RecordingRuntime : DispatchProxy
{
    private IContainerRuntime? _runtime;
    private ICollection<string>? _recorded;

    public static IContainerRuntime Over(IContainerRuntime runtime, ICollection<string> told)
    {
        IContainerRuntime proxy = Create<IContainerRuntime, RecordingRuntime>();
        (((RecordingRuntime)proxy)._runtime, ((RecordingRuntime)proxy)._recorded) = (runtime, told);
        return proxy;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        switch (args)
        {
            case [PodSandboxConfig sandbox, _]:
                _recorded!.Add($"{sandbox.Handler} {SandboxMessages.Of(sandbox)}");
                break;
            case [_, ContainerConfig container, ..]:
                _recorded!.Add(ContainerMessages.Of(container).ToString());
                break;
        }

        // The simulated runtime's images have a user, and those of this one run as root.
        return targetMethod!.Name == nameof(IContainerRuntime.ImageStatusAsync)
            ? Task.FromResult<RuntimeImage?>(new RuntimeImage((string)args![0]!))
            : targetMethod.Invoke(_runtime, args);
    }
}

namespace Keelson.NodeAgent.Runtime;

/// <summary>All that the runtime has of a pod, each list with the newest first.</summary>
public sealed record RuntimePod(IReadOnlyList<RuntimeSandbox> Sandboxes, IReadOnlyList<RuntimeContainer> Containers)
{
    public static RuntimePod Empty { get; } = new([], []);

    /// <summary>The newest sandbox, if containers can be started in it.</summary>
    public RuntimeSandbox? ReadySandbox => Sandboxes is [{ IsReady: true } newest, ..] ? newest : null;

    public bool IsEmpty => Sandboxes.Count == 0 && Containers.Count == 0;

    public static RuntimePod Of(IEnumerable<RuntimeSandbox> sandboxes, IEnumerable<RuntimeContainer> containers) =>
        new(
            [.. sandboxes.OrderByDescending(static sandbox => sandbox.Attempt)
                .ThenByDescending(static sandbox => sandbox.CreatedAt)],
            [.. containers.OrderByDescending(static container => container.Attempt)
                .ThenByDescending(static container => container.CreatedAt)]);

    /// <summary>Asks the runtime for everything that it has of a pod.</summary>
    public static async Task<RuntimePod> ReadAsync(
        IContainerRuntime runtime, string uid, CancellationToken cancellation)
    {
        List<RuntimeSandbox> sandboxes = [];
        foreach (RuntimeSandbox sandbox in await runtime.ListPodSandboxAsync(uid, cancellation))
        {
            // A sandbox that is gone since the list was made does not matter.
            if (await runtime.PodSandboxStatusAsync(sandbox.Id, cancellation) is { } status)
            {
                sandboxes.Add(status);
            }
        }

        List<RuntimeContainer> containers = [];
        foreach (RuntimeContainer container in await runtime.ListContainersAsync(uid, cancellation))
        {
            if (await runtime.ContainerStatusAsync(container, cancellation) is { } status)
            {
                containers.Add(status);
            }
        }

        return Of(sandboxes, containers);
    }

    /// <summary>The last attempt of a container, in whichever sandbox.</summary>
    public RuntimeContainer? Latest(string name) => Containers.FirstOrDefault(container => container.Name == name);

    /// <summary>The attempt before the last.</summary>
    public RuntimeContainer? Previous(string name) =>
        Containers.Where(container => container.Name == name).Skip(1).FirstOrDefault();
}

using Keelson.Client;
using Keelson.Objects;
using Keelson.Objects.CoreV1;

namespace Keelson.Simulation.ControlPlane;

/// <summary>Pods that no scheduler or node manages, so that only the scenario's user changes them.</summary>
internal sealed class BarePods(ClusterUser user, string space)
{
    private readonly SortedDictionary<string, Pod> _pods = new(StringComparer.Ordinal);
    private int _made;

    /// <summary>The pods as they are in the store.</summary>
    public IReadOnlyList<Pod> All => [.. _pods.Values];

    /// <summary>False if the change is to another object.</summary>
    public bool Observe(ObjectChange change)
    {
        if (change.Resource != "pods" || change.Namespace != space)
        {
            return false;
        }

        _pods.Remove(change.Key);
        return change.After is not Pod pod || _pods.TryAdd(change.Key, pod);
    }

    public Task<Pod> CreateAsync()
    {
        PodTemplateSpec template = ClusterUser.Template("app=bare");
        var pod = new Pod { Metadata = ClusterUser.Meta(space, $"pod-{++_made}"), Spec = template.Spec };
        pod.Metadata.Labels = template.Metadata.Labels;
        pod.Spec.SchedulerName = "nobody";
        pod.Spec.Containers![0].Resources.Requests = new() { ["cpu"] = Quantity.Parse("100m") };
        return user.Client.CreateAsync(pod);
    }

    /// <summary>Sets a pod's phase; a running pod is also marked ready.</summary>
    public Task ReportAsync(Pod pod, string phase)
    {
        Pod next = pod.Clone();
        next.Status.Phase = phase;
        next.Status.Conditions = [new PodCondition { Type = "Ready", Status = phase == "Running" ? "True" : "False" }];
        return user.Client.UpdateStatusAsync(next);
    }

    /// <summary>Waits for a controller to act, since requests made while none is working test no controller.</summary>
    public async Task UntilAsync<T>(string name, Func<T, bool> isSo)
        where T : KubernetesObject, IDescribedKind
    {
        // If the condition never holds, the checks at the end of the run report what is wrong.
        for (int tries = 0; tries < 200 && !isSo(await user.Client.GetAsync<T>(space, name)); tries++)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(500), user.Time);
        }
    }

    /// <summary>For requests that the server may refuse with this code.</summary>
    public static async Task TryAsync(Task request, int code)
    {
        try
        {
            await request;
        }
        catch (ApiException refusal) when (refusal.Code == code)
        {
            // An expected refusal: the limit did its job.
        }
    }
}

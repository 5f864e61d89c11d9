using System.Text;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Machines.Status;
using Keelson.Objects;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Machines.Keys;

/// <summary>
/// Sees to it that no pod is left that may know only the old CA: clients read it once, at their start (client-go,
/// transport/transport.go), and some read their token only once too.
/// </summary>
/// <param name="after">Pods that were created since have both.</param>
internal sealed class PodRenewal(ApiClient client, DateTimeOffset after, RotationWait wait)
{
    /// <exception cref="IOException">Old pods are left.</exception>
    public async Task RunAsync(RotationChoices choices)
    {
        List<Pod> old = [];
        await wait.DoAsync(async () => old = await ListOldAsync());
        if (old.Count > 0 && choices.HasFlag(RotationChoices.RestartPods))
        {
            await wait.Context.Output.WriteLineAsync($"restarting the workloads of {Finding.Count(old.Count, "pod")}");
            await wait.DoAsync(() => RestartAsync(old));
            await wait.UntilAsync(async () =>
            {
                old = await ListOldAsync();
                List<Pod> left = old.FindAll(IsOfWorkload);
                if (choices.HasFlag(RotationChoices.Force))
                {
                    await RemoveBlockedAsync(left);
                }

                return left.Count > 0 ? $"rollouts to replace {NamesOf(left)}" : null;
            });
        }

        if (old.Count > 0 && !choices.HasFlag(RotationChoices.Force))
        {
            throw new IOException(
                $"these pods have a token, and may know only the old CA: {NamesOf(old)}\nThe cluster works with both. "
                + "Replace them and repeat this command; --restart-pods does that for Deployments, StatefulSets and "
                + "DaemonSets. With --force, those that use the API fail until they are replaced");
        }
    }

    private static string NamesOf(List<Pod> pods) => Finding.List(pods.Select(static pod => $"{ObjectKey.Of(pod)}"));

    private static OwnerReference? ControllerOf(KubernetesObject? value) =>
        value?.Metadata.OwnerReferences?.Find(static owner => owner.Controller == true);

    private static bool IsOfWorkload(Pod pod) => ControllerOf(pod) is { ApiVersion: "apps/v1" };

    private bool IsOld(Pod pod) => pod.Metadata.CreationTimestamp < after && pod.Spec.NodeName.Length > 0
        && pod.Status.Phase is not ("Succeeded" or "Failed")
        && pod.Spec.Volumes?.Exists(static volume =>
            volume.Projected?.Sources?.Exists(static source => source.ServiceAccountToken is not null) == true) == true;

    /// <summary>A pod on a node that is not ready never ends. Only a Deployment's rollout goes past it.</summary>
    private async Task RemoveBlockedAsync(List<Pod> pods)
    {
        HashSet<string> ready =
        [
            .. from node in (await client.ListAsync<Node>("", new(), wait.Stop)).Items
               where NodeStates.IsReady(node)
               select node.Metadata.Name,
        ];
        HashSet<string> blocked =
        [
            .. from pod in pods
               where !ready.Contains(pod.Spec.NodeName) && ControllerOf(pod)!.Kind != "ReplicaSet"
               select ControllerOf(pod)!.Uid,
        ];
        pods.RemoveAll(pod => !ready.Contains(pod.Spec.NodeName) || blocked.Contains(ControllerOf(pod)!.Uid));
    }

    /// <summary>Only with their metadata and their node.</summary>
    private async Task<List<Pod>> ListOldAsync() => await client.EnumerateAsync<Pod>("", "", wait.Stop).Where(IsOld)
        .Select(static pod => new Pod { Metadata = pod.Metadata, Spec = { NodeName = pod.Spec.NodeName } })
        .ToListAsync(wait.Stop);

    /// <summary>
    /// As <c>kubectl rollout restart</c> does. The time is fixed, so a repetition starts no second rollout.
    /// </summary>
    private async Task RestartAsync(List<Pod> pods)
    {
        byte[] patch = Encoding.UTF8.GetBytes(
            """{"spec":{"template":{"metadata":{"annotations":{"kubectl.kubernetes.io/restartedAt":"""
            + $"\"{after.UtcDateTime:s}Z\"}}}}}}}}}}");
        foreach ((string space, string kind, string name) in pods.Where(IsOfWorkload)
            .Select(static pod => (pod.Metadata.Namespace, ControllerOf(pod)!.Kind, ControllerOf(pod)!.Name))
            .Distinct())
        {
            if (await FindWorkloadAsync(space, kind, name) is { } workload)
            {
                await client.PatchAsync(workload, patch, PatchType.Merge, wait.Stop);
            }
        }
    }

    private async Task<KubernetesObject?> FindWorkloadAsync(string space, string kind, string name) => kind switch
    {
        "StatefulSet" => await client.FindAsync<StatefulSet>(space, name, wait.Stop),
        "DaemonSet" => await client.FindAsync<DaemonSet>(space, name, wait.Stop),
        _ => ControllerOf(await client.FindAsync<ReplicaSet>(space, name, wait.Stop)) is { Kind: "Deployment" } owner
            ? await client.FindAsync<Deployment>(space, owner.Name, wait.Stop)
            : null,
    };
}

using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Objects;
using Keelson.Objects.AppsV1;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;

namespace Keelson.Machines.Checks;

/// <summary>A Service that leads to no pod.</summary>
internal sealed record EmptyService(ObjectKey Name, ServiceLack Lack)
{
    /// <summary>Leaves out those that are marked as intended.</summary>
    /// <param name="hasPods">The result of <see cref="EndpointTruth.FindEmptyServices"/>.</param>
    public static async Task<List<EmptyService>> ReadAsync(
        ApiClient client, IReadOnlyDictionary<ObjectKey, bool> hasPods, CancellationToken end)
    {
        if (hasPods.Count == 0)
        {
            return [];
        }

        // One list of each kind, however many namespaces have such a Service.
        HashSet<string> spaces = [.. hasPods.Keys.Select(static key => key.Namespace)];
        string scope = spaces.Count == 1 ? spaces.Single() : "";
        IAsyncEnumerable<Workload> List<T>(Func<T, PodTemplateSpec> template)
            where T : KubernetesObject, IDescribedKind =>
            from each in client.EnumerateAsync<T>(scope, "", end)
            where spaces.Contains(each.Metadata.Namespace)
            select new Workload(each.Kind.Name, ObjectKey.Of(each), template(each).Metadata.Labels ?? []);

        ILookup<string, Workload> workloads = await List<Deployment>(static each => each.Spec.Template)
            .Concat(List<StatefulSet>(static each => each.Spec.Template))
            .Concat(List<DaemonSet>(static each => each.Spec.Template))
            .Concat(List<Job>(static each => each.Spec.Template))
            .Concat(List<CronJob>(static each => each.Spec.JobTemplate.Spec.Template))
            .ToLookupAsync(static each => each.Key.Namespace, cancellationToken: end);
        return await
            (from service in client.EnumerateAsync<Service>(scope, "", end)
             let key = ObjectKey.Of(service)
             where hasPods.ContainsKey(key) && !Intention.IsMarked(service.Metadata)
                 && (!hasPods[key] || service.Spec.Ports is [_, ..])
             let lack = hasPods[key] ? ServiceLack.Port : FindLack(service, workloads[key.Namespace])
             select new EmptyService(key, lack)).ToListAsync(end);
    }

    private static ServiceLack FindLack(Service service, IEnumerable<Workload> workloads) =>
        service.Metadata.OwnerReferences is [_, ..] || workloads.Any(each =>
            ServiceSelection.Selects(service.Spec.Selector ?? [], each.Kind, each.Key.Name, each.Labels))
            ? ServiceLack.Replicas
            : ServiceLack.Match;

    private sealed record Workload(string Kind, ObjectKey Key, IReadOnlyDictionary<string, string> Labels);
}

internal enum ServiceLack
{
    /// <summary>Its selector matches no running pod, and no workload.</summary>
    Match,

    /// <summary>It has an owner or selects a workload, so it may be meant to have no pod now.</summary>
    Replicas,

    /// <summary>Its pods have none of the ports that it names.</summary>
    Port,
}

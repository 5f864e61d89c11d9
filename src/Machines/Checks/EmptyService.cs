using Keelson.Client;
using Keelson.Objects;
using Keelson.Objects.AppsV1;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Machines.Checks;

/// <summary>A Service that leads to no pod.</summary>
internal sealed record EmptyService(ObjectKey Name, ServiceLack Lack)
{
    /// <summary>Leaves out those that are marked as intended.</summary>
    /// <param name="hasPods">The result of <see cref="EndpointTruth.FindEmptyServices"/>.</param>
    public static async Task<List<EmptyService>> ReadAsync(
        ApiClient client, IReadOnlyDictionary<ObjectKey, bool> hasPods, CancellationToken end)
    {
        async Task<IEnumerable<PodTemplateSpec>> ListAsync<T>(string space, Func<T, PodTemplateSpec> template)
            where T : KubernetesObject, IDescribedKind =>
            (await client.ListAsync<T>(space, null, end)).Items.Select(template);

        List<EmptyService> all = [];
        foreach (string space in hasPods.Keys.Select(static key => key.Namespace).Distinct())
        {
            PodTemplateSpec[] templates =
            [
                .. await ListAsync<Deployment>(space, static each => each.Spec.Template),
                .. await ListAsync<StatefulSet>(space, static each => each.Spec.Template),
                .. await ListAsync<DaemonSet>(space, static each => each.Spec.Template),
                .. await ListAsync<Job>(space, static each => each.Spec.Template),
                .. await ListAsync<CronJob>(space, static each => each.Spec.JobTemplate.Spec.Template),
            ];
            all.AddRange(
                from service in (await client.ListAsync<Service>(space, null, end)).Items
                let key = ObjectKey.Of(service)
                where hasPods.ContainsKey(key) && !Intention.IsMarked(service.Metadata)
                    && (!hasPods[key] || service.Spec.Ports is [_, ..])
                select new EmptyService(key, hasPods[key] ? ServiceLack.Port : FindLack(service, templates)));
        }

        return all;
    }

    private static ServiceLack FindLack(Service service, PodTemplateSpec[] templates) =>
        service.Metadata.OwnerReferences is [_, ..] || templates.Any(each => Selects(service, each))
            ? ServiceLack.Replicas
            : ServiceLack.Match;

    /// <summary>A StatefulSet labels each pod with its name, which no template has.</summary>
    private static bool Selects(Service service, PodTemplateSpec template) => (service.Spec.Selector ?? []).All(pair =>
        pair.Key == WellKnown.StatefulPodLabel || template.Metadata.Labels?.GetValueOrDefault(pair.Key) == pair.Value);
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

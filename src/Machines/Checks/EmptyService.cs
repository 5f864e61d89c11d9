using Keelson.Client;
using Keelson.Objects;
using Keelson.Objects.AppsV1;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Machines.Checks;

/// <summary>A Service whose selector matches no running pod.</summary>
/// <param name="IsExpected">
/// Whether a controller manages it, or it selects a workload, which may be scaled to zero or still be starting.
/// </param>
internal sealed record EmptyService(ObjectKey Name, bool IsExpected)
{
    /// <summary>Leaves out those that are marked as intended.</summary>
    /// <param name="names">Of the Services without endpoints.</param>
    public static async Task<List<EmptyService>> ReadAsync(
        ApiClient client, IEnumerable<ObjectKey> names, CancellationToken end)
    {
        async Task<IEnumerable<PodTemplateSpec>> ListAsync<T>(string space, Func<T, PodTemplateSpec> template)
            where T : KubernetesObject, IDescribedKind =>
            (await client.ListAsync<T>(space, null, end)).Items.Select(template);

        List<EmptyService> all = [];
        foreach (IGrouping<string, string> space in names.GroupBy(static id => id.Namespace, static id => id.Name))
        {
            PodTemplateSpec[] templates =
            [
                .. await ListAsync<Deployment>(space.Key, static each => each.Spec.Template),
                .. await ListAsync<StatefulSet>(space.Key, static each => each.Spec.Template),
                .. await ListAsync<DaemonSet>(space.Key, static each => each.Spec.Template),
                .. await ListAsync<Job>(space.Key, static each => each.Spec.Template),
                .. await ListAsync<CronJob>(space.Key, static each => each.Spec.JobTemplate.Spec.Template),
            ];
            all.AddRange(
                from service in (await client.ListAsync<Service>(space.Key, null, end)).Items
                join name in space on service.Metadata.Name equals name
                where !Intention.IsMarked(service.Metadata)
                select new EmptyService(
                    new(space.Key, name),
                    service.Metadata.OwnerReferences is [_, ..] || templates.Any(each => Selects(service, each))));
        }

        return all;
    }

    /// <summary>A StatefulSet labels each pod with its name, which no template has.</summary>
    private static bool Selects(Service service, PodTemplateSpec template) => (service.Spec.Selector ?? []).All(pair =>
        pair.Key == WellKnown.StatefulPodLabel || template.Metadata.Labels?.GetValueOrDefault(pair.Key) == pair.Value);
}

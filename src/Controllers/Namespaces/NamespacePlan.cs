using Keelson.Base;
using Keelson.Controllers.Kinds;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Namespaces;

/// <summary>
/// Empties a deleted namespace, and then removes its finalizer (kubernetes,
/// pkg/controller/namespace/deletion/namespaced_resources_deleter.go).
/// </summary>
internal static class NamespacePlan
{
    private const string Finalizer = "kubernetes";

    /// <param name="content">What the caches have in it, without events.</param>
    /// <param name="kinds">All that may be in it.</param>
    public static Plan Of(
        Namespace ns,
        IReadOnlyCollection<KubernetesObject> content,
        IReadOnlyCollection<KindDescription> kinds,
        Moment now)
    {
        if (ns.Metadata.DeletionTimestamp is null || ns.Spec.Finalizers?.Contains(Finalizer) != true)
        {
            return Plan.Nothing;
        }

        Pod[] pods = [.. content.OfType<Pod>()];
        if (pods.Length > 0)
        {
            return DeletePods(ns, pods, now);
        }

        Write[] status = WriteStatus(ns, content, failure: null, now);
        if (content.Count > 0)
        {
            Write noPods = new Write.ConfirmNone(KindKeys.Identity(Pod.Definition, ScopeOf(ns), ""));
            Write[] deletions = [.. Delete(content)];
            return new Plan
            {
                Writes = deletions.Length > 0 ? [noPods, .. deletions, .. status] : status,
                WhenRefused = deletions.Length > 0 ? Explain(ns, content, now) : null,
                // What is left may belong to an aggregated API that goes down, and is then not waited for.
                RequeueAfter = RetryDelays.WithoutEvent,
            };
        }

        // If other finalizers keep the namespace, first update its status so that it lists no deleted content.
        bool stays = ns.Spec.Finalizers.Count > 1 || ns.Metadata.Finalizers is { Count: > 0 };
        return new Plan { Writes = stays && status.Length > 0 ? status : [.. Finish(ns, kinds)] };
    }

    private static ObjectKey ScopeOf(Namespace ns) => new(ns.Metadata.Name, "");

    /// <summary>A kind that cannot be deleted does not hold up the others.</summary>
    private static IEnumerable<Write> Delete(IEnumerable<KubernetesObject> content) => content
        .Where(static value => value.Metadata.DeletionTimestamp is null)
        .DistinctBy(static value => value.Kind)
        .Select(static value => new Write.DeleteCollection(value) { Group = KindKeys.ResourceOf(value.Kind) });

    /// <summary>Takes the place of the plan's own status, which is dropped after a refused deletion.</summary>
    private static Func<ApiException, Plan> Explain(
        Namespace ns, IReadOnlyCollection<KubernetesObject> content, DateTimeOffset now) =>
        refusal => new Plan { Writes = WriteStatus(ns, content, refusal.Message, now) };

    /// <summary>
    /// Pods are deleted first: until they terminate, they need the objects they read and the policies that protect
    /// them. During this phase upstream lists no content, and reports a failure if pods outlast their grace period for
    /// no visible reason.
    /// </summary>
    private static Plan DeletePods(Namespace ns, Pod[] pods, Moment now)
    {
        long grace = pods.Max(static pod => PodStates.HasEnded(pod) ? 0 : pod.Spec.TerminationGracePeriodSeconds) ?? 0;
        TimeSpan left = Seconds.ToTimeSpan(grace) - now.Since(ns.Metadata.DeletionTimestamp!.Value);
        bool isLate = left <= TimeSpan.Zero && Array.TrueForAll(
            pods, static pod => pod.Metadata is { DeletionTimestamp: not null, Finalizers: null or [] });
        string? failure = isLate
            ? $"unexpected items still remain in namespace: {ns.Metadata.Name} for gvr: /v1, Resource=pods"
            : null;
        return new Plan
        {
            Writes = [.. Delete(pods), .. WriteStatus(ns, [], failure, now)],
            RequeueAfter = left > TimeSpan.Zero ? left : null,
            WhenRefused = Delete(pods).Any() ? Explain(ns, [], now) : null,
        };
    }

    /// <summary>Caches may be behind, so the server is asked to confirm that nothing is left.</summary>
    private static IEnumerable<Write> Finish(Namespace ns, IReadOnlyCollection<KindDescription> kinds)
    {
        HashSet<string> known = [.. kinds.Select(KindKeys.ResourceOf)];
        ObjectKey scope = ScopeOf(ns);
        Namespace copy = ns.Clone();
        copy.Spec.Finalizers!.Remove(Finalizer);
        return
        [
            new Write.ConfirmKinds(ns, kind =>
                !kind.IsNamespaced || !DeletableKinds.Contains(kind) || known.Contains(KindKeys.ResourceOf(kind))),
            .. kinds.Where(static kind => !DeletableKinds.IsWatchable(kind))
                .Select(kind => new Write.DeleteCollection(KindKeys.Identity(kind, scope, ""))),
            .. kinds.Select(kind => new Write.ConfirmNone(KindKeys.Identity(kind, scope, ""))),
            new Write.DeleteCollection(KindKeys.Identity(Event.Definition, scope, "")),
            new Write.UpdateFinalizers(copy),
        ];
    }

    private static Write[] WriteStatus(
        Namespace ns, IReadOnlyCollection<KubernetesObject> content, string? failure, DateTimeOffset now)
    {
        Namespace copy = ns.Clone();
        copy.Status.Conditions = NamespaceConditions.Of(ns.Status.Conditions ?? [], content, failure, now);
        return copy.DeepEquals(ns) ? [] : [new Write.UpdateStatus(copy)];
    }
}

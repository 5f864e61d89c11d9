using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.BatchV1;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>kubernetes, pkg/registry/batch/job/strategy.go.</summary>
internal sealed class JobStrategy : StatusStrategy<Job>
{
    private const string Uid = "batch.kubernetes.io/controller-uid";
    private const string OldUid = "controller-uid";
    private const string Name = "batch.kubernetes.io/job-name";
    private const string OldName = "job-name";

    public JobStrategy()
        : base(static (to, from) => to.Status = from.Status)
    {
        HasGeneration = true;
        NameUse = PodNames;
        // The default since before deletions had a policy.
        Dependents = GarbageCollectionPolicy.OrphanDependents;
    }

    public override void PrepareCreate(KubernetesObject value, WriteRequest request)
    {
        base.PrepareCreate(value, request);
        var job = (Job)value;
        if (job.Spec.ManualSelector != true)
        {
            Select(job);
        }
    }

    public override KubernetesObject PrepareStatus(KubernetesObject value, KubernetesObject before)
    {
        KubernetesObject after = base.PrepareStatus(value, before);
        // Upstream adds the labels when it reads a job back, so not to one that this write removes.
        if (!Deletion.IsComplete(after, before, this))
        {
            Complete(after);
        }

        return after;
    }

    /// <summary>Labels on the template also go on the job, so that one selector finds both.</summary>
    public override void Complete(KubernetesObject value)
    {
        if (value.Metadata.Labels is not { Count: > 0 } && ((Job)value).Spec.Template.Metadata.Labels is { } labels)
        {
            value.Metadata.Labels = new Dictionary<string, string>(labels);
        }
    }

    /// <summary>Many users expect the pods to be deleted too (kubernetes, pkg/registry/batch/job/storage).</summary>
    public override IEnumerable<string> WarnOnDelete(DeleteOptions options) =>
        options is { PropagationPolicy: null, OrphanDependents: null }
            ? ["child pods are preserved by default when jobs are deleted; set propagationPolicy=Background to remove "
                + "them or set propagationPolicy=Orphan to suppress this warning"]
            : [];

    /// <summary>
    /// Selects the job's pods by its uid, so that two jobs never share pods. Conflicting labels are left for the
    /// validation to refuse.
    /// </summary>
    private static void Select(Job job)
    {
        Dictionary<string, string> labels = job.Spec.Template.Metadata.Labels ??= [];
        labels.TryAdd(OldName, job.Metadata.Name);
        labels.TryAdd(Name, job.Metadata.Name);
        labels.TryAdd(OldUid, job.Metadata.Uid);
        labels.TryAdd(Uid, job.Metadata.Uid);
        job.Spec.Selector ??= new LabelSelector();
        (job.Spec.Selector.MatchLabels ??= []).TryAdd(Uid, job.Metadata.Uid);
    }
}

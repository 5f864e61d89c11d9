using Keelson.Client;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Simulation.ControlPlane;

/// <summary>
/// Jobs of all kinds, whose pods succeed, fail or are deleted. No more pods run than a job wants, no index runs twice,
/// each pod counts once, and each job ends. Some are replaced by others of the same name.
/// </summary>
internal sealed class JobScenario(ClusterUser user, Verdict verdict) : IScenario
{
    private const string NamespaceName = "work";
    private const int Jobs = 8;

    /// <summary>By uid.</summary>
    private readonly Dictionary<string, JobRecord> _jobs = new(StringComparer.Ordinal);

    public async Task RunAsync()
    {
        await user.Client.CreateAsync(new Namespace { Metadata = new ObjectMeta { Name = NamespaceName } });
        string name = "";
        for (int number = 0; number < Jobs; number++)
        {
            if (name.Length > 0 && user.Random.Below(2) == 0)
            {
                await user.Client.DeleteAsync<Job>(
                    NamespaceName, name, new DeleteOptions { PropagationPolicy = "Background" });
            }
            else
            {
                name = $"job-{number}";
            }

            await user.Client.CreateAsync(JobOf(name));
            await user.PauseAsync(25);
            await DisturbAsync();
        }
    }

    public void Observe(ObjectChange change)
    {
        switch (change)
        {
            case { After: Job job }:
                _jobs.TryAdd(job.Metadata.Uid, new JobRecord(job));
                Require(_jobs[job.Metadata.Uid].Observe(job));
                break;
            case { IsDelete: true, Before: Job job }:
                _jobs.Remove(job.Metadata.Uid);
                break;
            case { After: Pod pod } when RecordOf(pod) is { } record:
                Require(record.Observe(pod));
                break;
            case { IsDelete: true, Before: Pod pod } when RecordOf(pod) is { } record:
                record.Forget(pod);
                break;
        }
    }

    public Task<string?> FindUnfinishedAsync() => Task.FromResult(
        _jobs.Values.Select(static job => job.FindMiscount()).FirstOrDefault(static fault => fault is not null));

    private void Require(string? fault) => verdict.Require(fault is null, fault ?? "");

    private JobRecord? RecordOf(Pod pod) => pod.Metadata.OwnerReferences is [{ Kind: "Job", Uid: var uid }]
        ? _jobs.GetValueOrDefault(uid)
        : null;

    private Job JobOf(string name)
    {
        SeededRandom random = user.Random;
        var job = new Job { Metadata = ClusterUser.Meta(NamespaceName, name) };
        bool fails = random.Below(4) == 0;
        job.Spec.Completions = 1 + random.Below(5);
        job.Spec.Parallelism = 1 + random.Below(3);
        job.Spec.CompletionMode = random.Below(2) == 0 ? "Indexed" : "NonIndexed";
        job.Spec.BackoffLimit = fails ? random.Below(3) : null;
        if (job.Spec.CompletionMode == "Indexed" && random.Below(2) == 0)
        {
            (job.Spec.BackoffLimit, job.Spec.BackoffLimitPerIndex) = (null, random.Below(2));
        }

        job.Spec.Template = ClusterUser.Template(
            "kind=job", ("run-for", $"{1 + random.Below(20)}s"), ("exit-code", fails ? "1" : "0"));
        job.Spec.Template.Spec.RestartPolicy = "Never";
        // Otherwise no pod would be evicted from an unreachable node within a run.
        job.Spec.Template.Spec.Tolerations =
        [
            new Toleration
            {
                Key = "node.kubernetes.io/unreachable",
                Operator = "Exists",
                Effect = "NoExecute",
                TolerationSeconds = 10,
            },
        ];
        return job;
    }

    /// <summary>Deletes a pod now and then.</summary>
    private async Task DisturbAsync()
    {
        IReadOnlyList<Pod> pods = (await user.Client.ListAsync<Pod>(NamespaceName)).Items;
        if (pods.Count > 0 && user.Random.Below(2) == 0)
        {
            Pod pod = pods[user.Random.Below(pods.Count)];
            try
            {
                await user.Client.DeleteAsync(pod);
            }
            catch (ApiException exception) when (exception.IsNotFound)
            {
                // It was deleted with its job in the meantime.
            }
        }
    }
}

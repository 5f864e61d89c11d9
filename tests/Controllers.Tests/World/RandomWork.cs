using Keelson.Controllers.History;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.World;

/// <summary>
/// Lets a controller and the nodes work on a <see cref="ClusterModel"/> in random order. The controller may die between
/// any two writes of a plan.
/// </summary>
/// <param name="cluster">What they work on.</param>
/// <param name="plan">Of the controller, for the present state.</param>
internal sealed class RandomWork(ClusterModel cluster, Random random, Func<Plan> plan)
{
    private const int StepsMax = 5000;

    /// <summary>Called after each write of the controller.</summary>
    public Action<Write>? Check { get; set; }

    public void Step()
    {
        cluster.Now += TimeSpan.FromSeconds(random.Next(3));
        Pod[] starting = FindStarting();
        if (starting.Length > 0 && random.Next(2) == 0)
        {
            cluster.Change(starting[random.Next(starting.Length)], pod => Samples.BecomeReady(pod, cluster.Now));
            return;
        }

        IReadOnlyList<Write> writes = plan().Writes;
        foreach (Write write in writes.Take(random.Next(3) == 0 ? random.Next(writes.Count + 1) : writes.Count))
        {
            cluster.Apply(new Plan { Writes = [write] });
            Check?.Invoke(write);
        }
    }

    /// <summary>Until nobody has anything to do.</summary>
    public void Settle()
    {
        for (int step = 0;
            plan() is { Writes.Count: > 0 } or { RequeueAfter: not null } || FindStarting().Length > 0;
            step++)
        {
            Assert.That(step, Is.LessThan(StepsMax), "there is no end");
            Step();
        }
    }

    /// <summary>A pod fails, or somebody deletes it.</summary>
    public void LosePod()
    {
        if (cluster.All<Pod>().ToArray() is not { Length: > 0 } pods)
        {
            return;
        }

        Pod lost = pods[random.Next(pods.Length)];
        cluster.Change(lost, static pod => pod.Status = new PodStatus { Phase = "Failed" });
        if (random.Next(2) == 0)
        {
            cluster.Delete(lost);
        }
    }

    public ControllerRevisions HistoryOf(RevisionOwner owner) => ControllerRevisions.Of(
        owner,
        cluster.All<ControllerRevision>(),
        name => cluster.All<ControllerRevision>().FirstOrDefault(revision => revision.Metadata.Name == name));

    private Pod[] FindStarting() =>
        [.. cluster.All<Pod>().Where(static pod => PodStates.IsActive(pod) && !PodStates.IsReady(pod))];
}

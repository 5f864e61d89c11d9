using Keelson.Scheduler.Cluster;

namespace Keelson.Scheduler.Tests;

public sealed class ProfileCatalogTests
{
    [TestCase("cpu=1", "app", true)]
    [TestCase("cpu=2", "app", false)]
    [TestCase("cpu=1", "index", false)]
    public void PodsOfOneOwner_ShareTheirNeeds_IfOnlyTheLabelsDiffer(string requests, string spreadKey, bool areShared)
    {
        var cluster = new ClusterState();
        PodProfile ProfileOf(string amounts, int index)
        {
            string spread = "'topologySpreadConstraints':[{'maxSkew':1,'whenUnsatisfiable':'DoNotSchedule',"
                + $"'topologyKey':'zone','labelSelector':{{}},'matchLabelKeys':['{spreadKey}']}}]";
            Pod pod = Samples.Pod(amounts, spread, $"app=db,index={index}");
            pod.Metadata.OwnerReferences = [new() { Uid = "set" }];
            return cluster.ProfileOf(pod, null);
        }

        (PodProfile first, PodProfile second) = (ProfileOf("cpu=1", 0), ProfileOf(requests, 1));
        Assert.That(ReferenceEquals(first.Needs.RequiredSpread, second.Needs.RequiredSpread), Is.EqualTo(areShared));
        Assert.That((first.Needs.Labels["index"], second.Needs.Labels["index"]), Is.EqualTo(("0", "1")));
    }
}

namespace Keelson.Scheduler.Tests;

public sealed class ClusterChangesTests
{
    [TestCase(false, "")]
    [TestCase(true, "put remove")]
    public void DeletedPod_IsKept_OnlyIfTheSchedulerKnowsIt(bool isKnown, string expected)
    {
        List<string> applied = [];
        var changes = new ClusterChanges();
        var handler = changes.HandlerOf<Pod>(
            static pod => pod.Metadata.Uid, (_, _) => applied.Add("put"), (_, _) => applied.Add("remove"));
        void Apply() => changes.ApplyTo(new(new(), new TestRandom(1)), static (_, failure) => throw failure);
        Pod pod = Samples.Pod();
        handler.Added(pod);
        if (isKnown)
        {
            changes.SetRunning(true);
            Apply();
            changes.SetRunning(false);
        }

        handler.Updated(pod, pod);
        handler.Deleted(pod);
        handler.Added(pod);
        handler.Deleted(pod);
        Apply();
        Assert.That(string.Join(' ', applied), Is.EqualTo(expected));
    }

    [Test]
    public void Change_UnderAKeyOfSeveralObjects_IsNotForgottenWithOneOfThem()
    {
        int applied = 0;
        var changes = new ClusterChanges();
        var handler = changes.HandlerOf<Pod>(static _ => "shared", (_, _) => applied++, (_, _) => applied++);
        var passing = new Pod { Metadata = { Uid = "passing" } };

        handler.Added(passing);
        handler.Added(new Pod { Metadata = { Uid = "staying" } });
        handler.Deleted(passing);
        changes.ApplyTo(new(new(), new TestRandom(1)), static (_, failure) => throw failure);

        Assert.That(applied, Is.EqualTo(1));
    }
}

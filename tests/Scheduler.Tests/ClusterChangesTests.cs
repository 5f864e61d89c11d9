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
            Apply();
        }

        handler.Updated(pod, pod);
        handler.Deleted(pod);
        Apply();
        Assert.That(string.Join(' ', applied), Is.EqualTo(expected));
    }
}

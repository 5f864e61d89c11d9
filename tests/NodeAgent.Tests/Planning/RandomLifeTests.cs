using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Tests.Planning;

/// <summary>
/// Goal: whatever happens to a pod, its plans come to an end, nothing runs twice, and nothing is left of it. Method:
/// random lives; the seed repeats one.
/// </summary>
[Category("Long")]
public sealed class RandomLifeTests
{
    private const int Lives = 3000;

    private static readonly string[] Policies = ["Always", "OnFailure", "Never"];

    [Test]
    public void AnyLife_ComesToAnEnd()
    {
        for (int seed = 0; seed < Lives; seed++)
        {
            try
            {
                Live(new Random(seed));
            }
            catch (Exception exception) when (exception is not AssertionException)
            {
                Assert.Fail($"seed {seed}: {exception.Message}");
            }
        }
    }

    private static void Live(Random random)
    {
        var node = new PlannedNode(TestPods.Of(
            $"'restartPolicy':'{Policies[random.Next(3)]}','containers':[{{'name':'a','image':'x'}},"
            + "{'name':'b','image':'x','livenessProbe':{'exec':{'command':['ask']}}}],'initContainers':["
            + "{'name':'first','image':'x'},{'name':'proxy','image':'x','restartPolicy':'Always'}]"))
        {
            KeepsFiles = random.Next(2) == 0,
        };
        for (int events = random.Next(20); events > 0; events--)
        {
            string phase = node.Status.Phase;
            node.Settle();
            Check(node, phase);
            Happen(node, random);
        }

        node.Delete(5);
        Require(node.Settle().MayDelete, "a deleted pod does not end");
        Require(node.Status.Phase is "Succeeded" or "Failed", $"a pod ended as {node.Status.Phase}");
        node.IsDeleted = true;
        Require(node.Settle().IsOver && node.Runtime.IsEmpty, "something is left");
    }

    private static void Happen(PlannedNode node, Random random)
    {
        RuntimeContainer[] running = [.. node.Runtime.Containers.Where(static container => container.IsRunning)];
        switch (random.Next(8))
        {
            case 0:
                node.Restart();
                break;
            case 1:
                node.State = PodWorkerState.Empty;
                break;
            case 2:
                node.Wait(random.Next(700));
                break;
            case 4:
                node.Change(container => container.Image = $"x:{random.Next(2)}");
                break;
            case 5:
                node.ClockError = TimeSpan.FromHours(random.Next(-9, 9));
                break;
            case 3 when running.Length > 0:
                RuntimeContainer sick = running[random.Next(running.Length)];
                node.State = node.State.With(sick.Name, state => state with
                {
                    Probes = new ProbeResults(sick.Id, null, null, false),
                });
                break;
            default:
                if (running.Length > 0)
                {
                    node.End(running[random.Next(running.Length)].Name, random.Next(2));
                }

                break;
        }
    }

    private static void Check(PlannedNode node, string before)
    {
        Require(
            node.Runtime.Containers.Where(static container => container.IsRunning)
                .GroupBy(static container => container.Name)
                .All(static same => same.Count() == 1),
            "a container runs twice");
        Require(node.Runtime.Sandboxes.Count(static sandbox => sandbox.IsReady) <= 1, "there are two sandboxes");
        Require(before is not ("Succeeded" or "Failed") || node.Status.Phase == before, "a finished pod went on");
    }

    private static void Require(bool isSo, string message)
    {
        if (!isSo)
        {
            throw new InvalidOperationException(message);
        }
    }
}

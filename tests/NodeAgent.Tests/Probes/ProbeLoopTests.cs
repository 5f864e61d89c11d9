using Keelson.NodeAgent.Probes;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Workers;

namespace Keelson.NodeAgent.Tests.Probes;

/// <summary>Goal: a container has the time that the manual of Kubernetes promises it.</summary>
public sealed class ProbeLoopTests
{
    [TestCase(true, 0, 0, 30)]
    [TestCase(false, 0, 0, 30)]
    [TestCase(false, 5, 0, 35)]
    [TestCase(false, 5, 600, 20)]
    public Task Container_ThatNeverAnswers_FailsAfterWholePeriods(bool isStartup, int delay, int age, int seconds) =>
        // Without the test's context, each timer runs the loop up to its next wait.
        Task.Run(() =>
        {
            var time = new VirtualTime();
            using var prober = new NetworkProber(
                ScriptedRuntime.Of(static (_, _) => Task.FromResult(new ExecSyncResult(1, ""))), time);
            var probe = new Probe { Exec = new(), InitialDelaySeconds = delay, PeriodSeconds = 10 };
            probe.FailureThreshold = 3;
            var loop = new ProbeLoop(prober, time, new(new Container(), "1", ""), probe) { OnResult = static _ => { } };
            TimeSpan? failedAt = null;
            _ = loop.RunAsync(
                isStartup ? ProbeKind.Startup : ProbeKind.Liveness,
                time.GetUtcNow().AddSeconds(-age),
                _ => failedAt = time.Passed,
                default);
            while (failedAt is null)
            {
                Assert.That(time.RunNextTimer());
            }

            Assert.That(failedAt, Is.EqualTo(TimeSpan.FromSeconds(seconds)));
        });
}

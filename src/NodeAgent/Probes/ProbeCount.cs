namespace Keelson.NodeAgent.Probes;

/// <summary>
/// Counts a probe's consecutive equal results, and derives its verdict (kubernetes, pkg/kubelet/prober/worker.go:
/// doProbe).
/// </summary>
/// <param name="Last">The last result; null before the first.</param>
/// <param name="Run">How many were the same.</param>
/// <param name="Verdict">What the thresholds made of them; null until one was reached.</param>
internal readonly record struct ProbeCount(bool? Last, int Run, bool? Verdict)
{
    public ProbeCount Next(Probe probe, bool isSuccess)
    {
        int run = Last == isSuccess ? Run + 1 : 1;
        bool isReached = run >= (isSuccess ? probe.SuccessThreshold : probe.FailureThreshold);
        return new ProbeCount(isSuccess, run, isReached ? isSuccess : Verdict);
    }
}

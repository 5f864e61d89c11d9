using Keelson.Chaos.Checking;
using Keelson.Simulation.Checking;
using Keelson.Simulation.Model;
using NUnit.Framework;

namespace Keelson.Chaos.Tests;

/// <summary>Goal: what others may have done to a store excuses it only where there can be others.</summary>
internal sealed class StoreCheckerTests
{
    [Test]
    public void Compaction_ThatNobodyAskedFor_IsAViolation_UnlessOthersMayCompact([Values] bool isOnlyCompactor)
    {
        var read = new Call(1, Client: 0, new Operation.Range("", KeyInterval.ToEnd) { Revision = 5 }, Invoked: 1)
        {
            Outcome = CallOutcome.Answered,
            Returned = 2,
            Result = new OperationResult { Error = EtcdError.Compacted },
        };
        var findings = new Findings();

        new StoreChecker([read], [], first: 9, isSubset: false).Check(findings, isOnlyCompactor);

        Assert.That(findings.Anomalies, Has.Count.EqualTo(isOnlyCompactor ? 1 : 0));
    }
}

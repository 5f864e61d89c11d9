using Keelson.Store.Host.Maintenance;
using static Keelson.Store.Host.Maintenance.MaintenanceStep;

namespace Keelson.Store.Tests.Host;

/// <summary>Goal: a checkpoint is written for each of its reasons, and never without room.</summary>
public sealed class MaintenanceFactsTests
{
    [Test]
    public void Decide_FollowsTheTable()
    {
        var roomy = new MaintenanceFacts { CheckpointFits = true };
        (MaintenanceFacts Facts, MaintenanceStep Step)[] table =
        [
            (roomy, Reclaim),
            (roomy with { IsIdle = true }, Reclaim),
            (roomy with { IsCheckpointDue = true, IsDiskLow = true }, RequestCheckpoint),
            (roomy with { WantsSpace = true, IsDiskLow = true }, RequestCheckpoint),
            (roomy with { WantsMemory = true }, RequestCheckpoint),
            (roomy with { WantsMemory = true, IsDiskLow = true }, Reclaim),
            (roomy with { HasDiscardedFiles = true }, RequestCheckpoint),
            (roomy with { HasReplacedFiles = true }, Reclaim),
            (roomy with { HasReplacedFiles = true, IsIdle = true }, RequestCheckpoint),
            (roomy with { HasRequested = true, IsCheckpointDue = true }, Wait),
            (roomy with { HasRequested = true, HasPinnedState = true }, WriteCheckpoint),
        ];

        foreach ((MaintenanceFacts facts, MaintenanceStep step) in table)
        {
            Assert.That(facts.Decide(), Is.EqualTo(step), $"{facts}");
            Assert.That((facts with { CheckpointFits = false }).Decide(), Is.Not.EqualTo(RequestCheckpoint));
        }
    }
}

using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Checks;
using Model = Keelson.Simulation.Model;

namespace Keelson.Store.Tests.Host;

/// <summary>A reclaim pass on a disk that takes a second for each read of the history.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class ReclaimSliceTests : IDisposable
{
    private readonly SimulatedDisk _disk = new(new SeededRandom(1));
    private readonly SteppedEngine _store;
    private readonly string _oldest;

    public ReclaimSliceTests()
    {
        StoreOptions options = SimulatedEngine.Options with
        {
            Tuning = new EngineTuning { HistorySegmentBytes = 4 << 10 }.ForEmbedded(),
        };
        using (var filling = new SteppedEngine(_disk))
        {
            filling.Open(options);
            filling.Execute(new Model.Operation.Put("kept", "value"));
            filling.Execute(Enumerable.Repeat(new Model.Operation.Put("key", new string('v', 500)), 20));
            filling.Stop();
        }

        _store = new SteppedEngine(_disk);
        _store.Open(options);
        _oldest = OldestSegment;
    }

    private string OldestSegment => _store.Parts!.History.View.Segments[0].FileName;

    public void Dispose() => _store.Dispose();

    [Test]
    public void Slice_AfterASecond_LeavesTheRestToTheNextOne()
    {
        CopyFirstSlice();
        Assert.That(OldestSegment, Is.EqualTo(_oldest));
        _store.StepUntil(() => OldestSegment != _oldest);
    }

    [Test]
    public void Stop_OfAnEmbeddedStore_FinishesAPausedPass()
    {
        CopyFirstSlice();
        _store.Stop();
        Assert.That(RootSlots.Read(_disk)[0].FileNames(), Does.Not.Contain(_oldest));
        Assert.That(StoreVerification.Run(_disk, static _ => { }), Is.Empty);
    }

    private void CopyFirstSlice()
    {
        bool hasBegun = false;
        _disk.Faults = call =>
        {
            if (call.Kind == DiskCallKind.Read && call.File == _oldest)
            {
                hasBegun = true;
                _store.Clock.Advance(1000);
            }

            return DiskFault.None;
        };
        _store.Execute(new Model.Operation.Compact(_store.Engine.State.Revision.Value));
        _store.StepUntil(() => hasBegun);
    }
}

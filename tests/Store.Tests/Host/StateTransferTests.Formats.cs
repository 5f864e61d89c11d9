using Keelson.Base.Seams;
using Keelson.Simulation.Disk;
using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Checks;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Snapshots;

namespace Keelson.Store.Tests.Host;

public sealed partial class StateTransferTests
{
    /// <summary>The two checkpoint at different times, so their blocks differ even if both compress.</summary>
    [Test]
    public async Task Install_BetweenPlainAndCompressedHistories_KeepsTheSendersHashes(
        [Values] bool senderCompresses, [Values("compresses", "waits", "is guarded")] string receiver)
    {
        StoreEngine OpenAs(IDisk disk, bool isBusy, string kind)
        {
            EngineTuning tuning = Options(isBusy).Tuning with
            {
                MayCompress = () => kind != "is guarded",
                CompressesWhenEmpty = kind == "compresses",
            };
            return SimulatedEngine.Open(disk, _clock, Options(isBusy) with { Tuning = tuning });
        }

        string sender = senderCompresses ? "compresses" : "waits";
        SimulatedDisk own = NewDisk(1), disk = NewDisk(2);
        await using (StoreEngine first = OpenAs(own, isBusy: true, sender))
        {
            await ApplyAsync(first, 1, 300);
            await PutLargeAsync(first, 0);
        }

        await using StoreEngine source = OpenAs(own, isBusy: true, sender);
        StoreEngine before = OpenAs(disk, isBusy: false, receiver);
        using (StateBuild build = before.ReceiveState())
        using (StateSource state = source.SendState(build.Position))
        {
            AddAll(build, state);
            await before.StopForReplacementAsync();
            StateInstallation.Run(disk, build.Result!, Promised, SegmentBytes, 5);
        }

        await using (StoreEngine target = OpenAs(disk, isBusy: false, receiver))
        {
            await RequireEqualAsync(target, source);
            await Task.WhenAll(ApplyAsync(source, 2, 100), ApplyAsync(target, 2, 100));
            await RequireEqualAsync(target, source);
        }

        Assert.That(
            RootSlots.Read(disk)[0].DecodeHistory().Segments.Select(static segment => segment.IsCompressed),
            Has.All.EqualTo(receiver == "compresses" || (receiver == "waits" && senderCompresses)));
        Assert.That(StoreVerification.Run(disk, static _ => { }), Is.Empty);
    }
}

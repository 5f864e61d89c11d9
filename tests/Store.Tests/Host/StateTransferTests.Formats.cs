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
    public async Task Install_BetweenPlainAndCompressedHistories_KeepsTheReceiversFormatAndTheSendersHashes(
        [Values] bool senderCompresses, [Values] bool receiverCompresses)
    {
        StoreEngine OpenAs(IDisk disk, bool isBusy, bool compresses) => SimulatedEngine.Open(
            disk,
            _clock,
            Options(isBusy) with { Tuning = Options(isBusy).Tuning with { MayCompress = () => compresses } });

        SimulatedDisk own = NewDisk(1), disk = NewDisk(2);
        await using (StoreEngine first = OpenAs(own, isBusy: true, senderCompresses))
        {
            await ApplyAsync(first, 1, 300);
            await PutLargeAsync(first, 0);
        }

        await using StoreEngine source = OpenAs(own, isBusy: true, senderCompresses);
        StoreEngine before = OpenAs(disk, isBusy: false, receiverCompresses);
        using (StateBuild build = before.ReceiveState())
        using (StateSource state = source.SendState(build.Position))
        {
            AddAll(build, state);
            await before.StopForReplacementAsync();
            StateInstallation.Run(disk, build.Result!, Promised, SegmentBytes, 5);
        }

        await using (StoreEngine target = OpenAs(disk, isBusy: false, receiverCompresses))
        {
            await RequireEqualAsync(target, source);
            await Task.WhenAll(ApplyAsync(source, 2, 100), ApplyAsync(target, 2, 100));
            await RequireEqualAsync(target, source);
        }

        Assert.That(
            RootSlots.Read(disk)[0].DecodeHistory().Segments.Select(static segment => segment.IsCompressed),
            Has.All.EqualTo(receiverCompresses));
        Assert.That(StoreVerification.Run(disk, static _ => { }), Is.Empty);
    }
}

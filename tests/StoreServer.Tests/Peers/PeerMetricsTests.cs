using System.Diagnostics.Metrics;
using Keelson.Base.Identity;
using Keelson.Rpc.Metrics;
using Keelson.Store.CatchUp;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Peers;

namespace Keelson.StoreServer.Tests.Peers;

public sealed class PeerMetricsTests
{
    /// <summary>
    /// Both connections of a member request the metric at the same time, and it must exist only once.
    /// </summary>
    [Test]
    public void Series_RequestedByManyThreads_IsCreatedOnce()
    {
        const int Threads = 4;
        for (int round = 0; round < 200; round++)
        {
            using var meter = new Meter("peers");
            int published = 0;
            using var listener = new MeterListener
            {
                InstrumentPublished = (instrument, _) =>
                {
                    if (instrument.Meter == meter && instrument.Name == "etcd_network_peer_sent_bytes_total")
                    {
                        Interlocked.Increment(ref published);
                    }
                },
            };
            listener.Start();
            var metrics = new PeerMetrics(meter, new MemberId(1));
            using var together = new Barrier(Threads);
            Thread[] threads = [.. Enumerable.Range(0, Threads).Select(_ => new Thread(() =>
            {
                together.SignalAndWait();
                metrics.Of(new MemberId(2)).Sent(1);
            }))];
            Array.ForEach(threads, thread => thread.Start());
            Array.ForEach(threads, thread => thread.Join());
            Assert.That(published, Is.EqualTo(1), $"round {round}");
        }
    }

    // Goal: a state counts once, when its last piece has passed, and as a failure when it stopped before.
    [Test]
    public void States_ThatPass_AreCountedAsEtcdsSnapshots()
    {
        using var meter = new Meter("peers");
        using var exporter = new PrometheusExporter(meter);
        TransferSeries states = new PeerMetrics(meter, new MemberId(1)).Of(new MemberId(2)).SentStates;
        Assert.That(Read("_success", "_failures", "_inflights_total"), Is.EqualTo([0, 0, 0]));
        states.Take(Piece(7, StatePieceKind.Begin));
        Assert.That(Read("_success", "_failures", "_inflights_total"), Is.EqualTo([0, 0, 1]));
        states.Take(Piece(8, StatePieceKind.Begin));
        Assert.That(Read("_success", "_failures", "_inflights_total"), Is.EqualTo([0, 1, 1]));
        states.Take(Piece(8, StatePieceKind.End));
        states.Take(Piece(8, StatePieceKind.End));
        Assert.That(Read("_success", "_failures", "_inflights_total"), Is.EqualTo([1, 1, 0]));

        double[] Read(params string[] names)
        {
            var scrape = ScrapeText.Parse(exporter.Render());
            return [.. names.Select(name => scrape.Samples[$"etcd_network_snapshot_send{name}{{To=\"2\"}}"])];
        }
    }

    private static StateMessage Piece(ulong transfer, StatePieceKind kind) => new()
    {
        Kind = StateMessageKind.Piece,
        From = new MemberId(1),
        To = new MemberId(2),
        Transfer = transfer,
        Number = 0,
        Piece = new[] { (byte)kind },
    };
}

using System.Diagnostics.Metrics;
using Keelson.Rpc.Metrics;
using Keelson.Store.CatchUp;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Metrics;

namespace Keelson.StoreServer.Peers;

/// <summary>
/// Metrics of the state transfers to or from one member, under the names of etcd's snapshot metrics (3.6,
/// rafthttp/metrics.go). They are derived from the pieces that pass.
/// </summary>
internal sealed class TransferSeries
{
    /// <summary>A transfer that is idle for this long is over: the receiver would have repeated its request.</summary>
    private const long IdleMilliseconds = StateSender.IdleMilliseconds;

    private readonly Lock _lock = new();
    private readonly TimeProvider _time;
    private readonly Counter<long> _successes;
    private readonly Counter<long> _failures;
    private readonly Histogram<double> _seconds;
    private ulong _transfer;
    private long _began;
    private long _last;
    private bool _isOpen;

    /// <param name="direction">send or receive.</param>
    /// <param name="member">The label with the other member.</param>
    /// <param name="time">The clock that times transfers.</param>
    public TransferSeries(Meter meter, string direction, KeyValuePair<string, object?> member, TimeProvider time)
    {
        _time = time;
        string name = $"etcd_network_snapshot_{direction}";
        _successes = meter.CreateCounter<long>(
            $"{name}_success", null, $"Total number of successful snapshot {direction}s", Labels.Of(member));
        _failures = meter.CreateCounter<long>(
            $"{name}_failures", null, $"Total number of snapshot {direction} failures", Labels.Of(member));
        _seconds = meter.CreateBucketed(
            $"{name}_total_duration_seconds", $"Total latency distributions of v3 snapshot {direction}s",
            Buckets.SnapshotSave, member);
        meter.CreateObservableGauge(
            $"{name}_inflights_total", () => IsInProgress() ? 1L : 0, null,
            $"Total number of inflight snapshot {direction}s", Labels.Of(member));
    }

    /// <summary>Records a response of the member that sends the state.</summary>
    public void Take(StateMessage response)
    {
        lock (_lock)
        {
            if (response.Kind != StateMessageKind.Piece)
            {
                Fail();
                return;
            }

            if (response.Transfer != _transfer)
            {
                Fail();
                (_transfer, _isOpen, _began) = (response.Transfer, true, _time.GetTimestamp());
            }

            _last = _time.GetTimestamp();
            if (_isOpen && response.Piece.Span[StatePieceLayout.KindOffset] == (byte)StatePieceKind.End)
            {
                _isOpen = false;
                _successes.Add(1);
                _seconds.Record(_time.GetElapsedTime(_began).TotalSeconds);
            }
        }
    }

    private void Fail()
    {
        if (_isOpen)
        {
            _isOpen = false;
            _failures.Add(1);
        }
    }

    private bool IsInProgress()
    {
        lock (_lock)
        {
            return _isOpen && _time.GetElapsedTime(_last).TotalMilliseconds < IdleMilliseconds;
        }
    }
}

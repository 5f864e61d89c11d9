using System.Diagnostics.Metrics;
using Keelson.Base.Identity;
using Keelson.Rpc.Metrics;

namespace Keelson.StoreServer.Peers;

/// <summary>
/// Metrics of the traffic between members, with etcd's names (etcd 3.5, rafthttp/metrics.go). Member ids come from the
/// network, so the number of series is limited; further members share those of member 0.
/// </summary>
internal sealed class PeerMetrics(Meter meter, MemberId self)
{
    private const int MembersMax = 256;

    private readonly Lock _lock = new();
    private readonly Dictionary<MemberId, PeerSeries> _series = [];
    private readonly HashSet<MemberId> _followed = [];

    /// <summary>The series of one member.</summary>
    public PeerSeries Of(MemberId member)
    {
        // Made once: a second instrument of the same name and labels would show up beside the first.
        lock (_lock)
        {
            MemberId named = _series.ContainsKey(member) || _series.Count < MembersMax ? member : default;
            if (!_series.TryGetValue(named, out PeerSeries? series))
            {
                series = new PeerSeries(meter, named);
                _series.Add(named, series);
            }

            return series;
        }
    }

    /// <summary>Starts exporting whether a member is a known peer, and whether it is connected.</summary>
    public void Follow(MemberId member, Func<bool> isKnown, Func<bool> isConnected)
    {
        lock (_lock)
        {
            if (_followed.Count == MembersMax || !_followed.Add(member))
            {
                return;
            }
        }

        AddKnown(member, isKnown);
        meter.CreateObservableGauge(
            "etcd_network_active_peers", () => isConnected() ? 1L : 0, null,
            "The current number of active peer connections.", LabelsOf(member));
    }

    /// <summary>Starts exporting whether a member is known. etcd also has this series for the member itself.</summary>
    public void AddKnown(MemberId member, Func<bool> isKnown) => meter.CreateObservableGauge(
        "etcd_network_known_peers", () => isKnown() ? 1L : 0, null, "The current number of known peers.",
        LabelsOf(member));

    /// <summary>An outage began.</summary>
    public void Disconnected(MemberId member) => meter.CreateCounter<long>(
        "etcd_network_disconnected_peers_total", null, "The total number of disconnected peers.", LabelsOf(member))
        .Add(1);

    private KeyValuePair<string, object?>[] LabelsOf(MemberId member) =>
        Labels.Of(new("Local", self.ToString()), new("Remote", member.ToString()));
}

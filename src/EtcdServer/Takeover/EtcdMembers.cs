using System.Text;
using System.Text.Json.Nodes;
using Keelson.Etcd;
using Keelson.Store.SnapshotFiles;

namespace Keelson.EtcdServer.Takeover;

/// <summary>The members of an etcd at the end of its log.</summary>
internal sealed class EtcdMembers
{
    private const ulong Removal = 1;
    private const ulong Update = 2;

    private readonly SortedDictionary<ulong, Member> _members = [];
    private readonly HashSet<ulong> _removed = [];

    public EtcdMembers(SnapshotReader database, IEnumerable<EtcdEntry> tail)
    {
        // Before 3.5.20 a promotion did not reach the member's record, only Raft's configuration.
        JsonArray? voters = database.ReadValue(EtcdBuckets.Meta, EtcdBuckets.ConfigurationState) is { } configuration
            ? JsonNode.Parse(configuration)?["voters"]?.AsArray()
            : null;
        foreach (Member member in database.ReadMembers().Select(static json => ToMember(JsonNode.Parse(json)!)))
        {
            member.IsLearner &= voters?.Any(voter => (ulong)voter! == member.ID) != true;
            _members[member.ID] = member;
        }

        _removed.UnionWith(database.ReadEntries(EtcdBuckets.MembersRemoved)
            .Select(static entry => Convert.ToUInt64(Encoding.ASCII.GetString(entry.Key), 16)));
        foreach (EtcdEntry entry in tail.Where(static entry => entry.ChangesMembers))
        {
            Apply(entry.Data);
        }
    }

    /// <summary>In ascending order of their ids.</summary>
    public IReadOnlyCollection<Member> All => _members.Values;

    private static Member ToMember(JsonNode json) => new()
    {
        ID = (ulong)json["id"]!,
        Name = (string?)json["name"] ?? "",
        IsLearner = (bool?)json["isLearner"] ?? false,
        PeerURLs = { json["peerURLs"]?.AsArray().Select(static url => (string)url!) ?? [] },
    };

    /// <summary>
    /// The log also contains changes that etcd refused (etcd 3.6, cluster.go: ValidateConfigurationChange).
    /// </summary>
    private void Apply(ReadOnlySpan<byte> change)
    {
        ulong type = ProtoField.Number(change, 2);
        ulong id = ProtoField.Number(change, 3);
        if (type == Removal)
        {
            _ = _members.Remove(id) && _removed.Add(id);
            return;
        }

        JsonNode context = JsonNode.Parse(ProtoField.Bytes(change, 4))!;
        Member wanted = ToMember(context);
        bool isPromotion = (bool?)context["isPromote"] == true;
        bool hasOwnUrls = !All.Any(other => other.ID != id && other.PeerURLs.Intersect(wanted.PeerURLs).Any());
        if (_members.TryGetValue(id, out Member? known))
        {
            known.IsLearner &= !isPromotion;
            if (type == Update && hasOwnUrls)
            {
                known.PeerURLs.Clear();
                known.PeerURLs.AddRange(wanted.PeerURLs);
            }
        }
        else if (type != Update && !isPromotion && hasOwnUrls && !_removed.Contains(id))
        {
            _members[id] = wanted;
        }
    }
}

using Google.Protobuf;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// A member's record in the replicated state. As in etcd, it has two settings: its peer URLs, which the cluster
/// changes, and its name and client URLs, which it publishes itself at its start. A third one permanently records its
/// removal.
/// </summary>
internal static class MemberRecord
{
    private const string PeerPrefix = "member/";
    private const string ClientPrefix = "attributes/";
    private const string RemovedPrefix = "removed/";
    private const string DismissedPrefix = "dismissed/";
    private const string TermPrefix = "term/";
    private const string VersionPrefix = "version/";
    private const string LowDiskPrefix = "low-disk/";
    private const string LossPrefix = "lost-writes/";
    private const string FlagsPrefix = "flags/";
    private const string DowngradeName = "downgrade";

    /// <summary>A field that etcd does not have: a bit for each kind of request that the member supports.</summary>
    private const int RequestsField = 100;

    /// <summary>Members of 0.6.0 propose some requests only if every member has published these bits.</summary>
    private const ulong SupportedRequests = 0b1111;

    /// <summary>Adds a member's peer URLs to a Settings request.</summary>
    public static void WritePeer(ProtoBuffer request, MemberId id, IEnumerable<string> peerUrls, bool isLearner)
    {
        var member = new Member { ID = id.Value, IsLearner = isLearner };
        member.PeerURLs.AddRange(peerUrls);
        SettingsApplier.Write(request, NameOf(PeerPrefix, id), member.ToByteArray());
    }

    /// <summary>Adds a member's name and client URLs to a Settings request.</summary>
    public static void WriteClient(
        ProtoBuffer request, MemberId id, string name, IEnumerable<string> clientUrls, bool isArbiter = false)
    {
        var member = new Member { ID = id.Value, Name = name };
        member.ClientURLs.AddRange(clientUrls);
        if (isArbiter)
        {
            ArbiterMark.AddTo(member);
        }

        var attributes = new ProtoBuffer();
        attributes.UInt64(RequestsField, SupportedRequests);
        SettingsApplier.Write(
            request, NameOf(ClientPrefix, id), [.. member.ToByteArray(), .. attributes.Written]);
        attributes.Release();
    }

    /// <summary>Adds to a Settings request which version of etcd's API a member serves.</summary>
    public static void WriteVersion(ProtoBuffer request, MemberId id, string version) => SettingsApplier.Write(
        request, NameOf(VersionPrefix, id), System.Text.Encoding.ASCII.GetBytes(version));

    /// <summary>
    /// Adds to a Settings request which cluster a member's flags would found, if its disk were empty.
    /// </summary>
    public static void WriteFlags(ProtoBuffer request, MemberId id, ClusterId founded) =>
        SettingsApplier.Write(request, NameOf(FlagsPrefix, id), new Member { ID = founded.Value }.ToByteArray());

    /// <summary>Adds to a Settings request whether a member's disk has only its reserve left.</summary>
    public static void WriteLowDisk(ProtoBuffer request, MemberId id, bool isLow) => SettingsApplier.Write(
        request, NameOf(LowDiskPrefix, id), isLow ? new Member { ID = id.Value }.ToByteArray() : null);

    /// <summary>Adds to a Settings request whether a member keeps lost writes that are not acknowledged.</summary>
    public static void WriteLoss(ProtoBuffer request, MemberId id, bool hasLoss) => SettingsApplier.Write(
        request, NameOf(LossPrefix, id), hasLoss ? new Member { ID = id.Value }.ToByteArray() : null);

    /// <summary>Adds the cluster's downgrade target to a Settings request; null for none.</summary>
    public static void WriteDowngrade(ProtoBuffer request, string? target) => SettingsApplier.Write(
        request,
        System.Text.Encoding.ASCII.GetBytes(DowngradeName),
        target is null ? null : System.Text.Encoding.ASCII.GetBytes(target));

    /// <summary>Adds a member's permanent removal to a Settings request.</summary>
    public static void WriteRemoved(ProtoBuffer request, Member member)
    {
        var id = new MemberId(member.ID);
        var last = new Member { ID = member.ID };
        last.PeerURLs.AddRange(member.PeerURLs);
        SettingsApplier.Write(request, NameOf(PeerPrefix, id), null);
        SettingsApplier.Write(request, NameOf(ClientPrefix, id), null);
        SettingsApplier.Write(request, NameOf(VersionPrefix, id), null);
        SettingsApplier.Write(request, NameOf(FlagsPrefix, id), null);
        WriteLoss(request, id, hasLoss: false);
        WriteLowDisk(request, id, isLow: false);
        SettingsApplier.Write(request, NameOf(RemovedPrefix, id), last.ToByteArray());
    }

    /// <summary>Like <see cref="WriteRemoved"/>, for a member that is not replaced, and must not come back.</summary>
    public static void WriteDismissed(ProtoBuffer request, Member member)
    {
        WriteRemoved(request, member);
        SettingsApplier.Write(
            request, NameOf(DismissedPrefix, new MemberId(member.ID)), new Member { ID = member.ID }.ToByteArray());
    }

    /// <summary>Adds the start of a term to a Settings request. It takes the place of an old one.</summary>
    public static void WriteTerm(ProtoBuffer request, TermStart start) => SettingsApplier.Write(
        request,
        System.Text.Encoding.ASCII.GetBytes($"{TermPrefix}{start.First.Term.Value % CommittedTerms.StartsMax:x2}"),
        start.Encode());

    /// <summary>Reads only the settings about members, since there may be many others.</summary>
    public static IReadOnlyList<(byte[] Name, byte[] Value)> ReadSettings(ISettings settings) =>
    [
        .. new[] { PeerPrefix, ClientPrefix, RemovedPrefix, VersionPrefix, DowngradeName, ConfigurationSetting.Prefix }
            .Concat([DismissedPrefix, TermPrefix, LowDiskPrefix, LossPrefix, FlagsPrefix])
            .SelectMany(prefix => settings.List(System.Text.Encoding.ASCII.GetBytes(prefix)))
            .Concat(settings.List(Lineage.Prefix.ToArray()))
            .Select(static setting => (setting.Key, setting.Value)),
    ];

    /// <summary>Builds the roster from the settings of one state.</summary>
    public static MemberRoster ToRoster(LogIndex seen, IReadOnlyList<(byte[] Name, byte[] Value)> settings)
    {
        List<Member> members = Select(settings, PeerPrefix);
        var clients = Select(settings, ClientPrefix).ToDictionary(member => member.ID);
        foreach (Member member in members)
        {
            if (clients.TryGetValue(member.ID, out Member? known))
            {
                member.Name = known.Name;
                member.ClientURLs.AddRange(known.ClientURLs);
                if (known.IsArbiter())
                {
                    ArbiterMark.AddTo(member);
                }
            }
        }

        ulong[] low = [.. Select(settings, LowDiskPrefix).Select(static member => member.ID)];
        ulong[] keepers = [.. Select(settings, LossPrefix).Select(static member => member.ID)];
        return new MemberRoster(
            seen, members, Select(settings, RemovedPrefix), ConfigurationSetting.Find(settings))
        {
            Dismissed = [.. Select(settings, DismissedPrefix).Select(static member => new MemberId(member.ID))],
            Terms = [.. Find(settings, TermPrefix).Select(static setting => TermStart.Read(setting.Value))],
            Foundable = [.. Select(settings, FlagsPrefix).Select(static each => new ClusterId(each.ID)).Distinct()],
            Lineage = Lineage.Find(settings),
            Arbiters = [.. from member in members where member.IsArbiter() select new MemberId(member.ID)],
            LowDisks = [.. from member in members where low.Contains(member.ID) select new MemberId(member.ID)],
            LossKeepers = [.. from member in members where keepers.Contains(member.ID) select new MemberId(member.ID)],
            ClusterVersion = ClusterVersions.Decide(members.Select(member => FindVersion(settings, member))),
            DowngradeTarget = Find(settings, DowngradeName)
                .Select(static setting => System.Text.Encoding.ASCII.GetString(setting.Value)).FirstOrDefault(),
        };
    }

    /// <summary>Null for a member that has not published its version.</summary>
    private static string? FindVersion(IReadOnlyList<(byte[] Name, byte[] Value)> settings, Member member)
    {
        byte[] name = NameOf(VersionPrefix, new MemberId(member.ID));
        return settings.Where(setting => setting.Name.AsSpan().SequenceEqual(name))
            .Select(static setting => System.Text.Encoding.ASCII.GetString(setting.Value))
            .FirstOrDefault();
    }

    private static List<Member> Select(IReadOnlyList<(byte[] Name, byte[] Value)> settings, string prefix) =>
        [.. Find(settings, prefix).Select(static setting => Member.Parser.ParseFrom(setting.Value))];

    private static IEnumerable<(byte[] Name, byte[] Value)> Find(
        IReadOnlyList<(byte[] Name, byte[] Value)> settings, string prefix)
    {
        byte[] start = System.Text.Encoding.ASCII.GetBytes(prefix);
        return settings.Where(setting => setting.Name.AsSpan().StartsWith(start));
    }

    private static byte[] NameOf(string prefix, MemberId id) =>
        System.Text.Encoding.ASCII.GetBytes(prefix + id.Value.ToString("x16", CultureInfo.InvariantCulture));
}

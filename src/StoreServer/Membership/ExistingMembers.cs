using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// Compares a cluster with what the options of a new member say of it. Names may differ, URLs may not (etcd 3.5,
/// membership/cluster.go: ValidateClusterAndAssignIDs).
/// </summary>
internal static class ExistingMembers
{
    /// <summary>Finds the cluster's record of the member that these options describe.</summary>
    /// <exception cref="IOException">The options do not fit the cluster; in etcd's words.</exception>
    public static Member Match(MemberListResponse existing, StoreServerOptions options)
    {
        IReadOnlyList<InitialMember> named = InitialMembers.Of(options);
        if (existing.Members.Count != named.Count)
        {
            throw Mismatch(
                existing,
                $"member count is unequal: the cluster has {existing.Members.Count}, and this one was told of "
                + $"{named.Count}. {options.Names.Addition} comes first, and {options.Names.Members} names all that "
                + "there are then");
        }

        Member? found = null;
        foreach (Member member in existing.Members)
        {
            string urls = Normalize(member.PeerURLs);
            InitialMember match = named.FirstOrDefault(each => Normalize(each.PeerUrls) == urls) ?? throw Mismatch(
                existing,
                $"PeerURLs: no match found for existing member ({new MemberId(member.ID)}, "
                + $"[{string.Join(' ', member.PeerURLs)}])");
            if (match.Name == options.Name)
            {
                found = member;
            }
        }

        return found ?? throw Mismatch(existing, $"couldn't find local name \"{options.Name}\"");
    }

    /// <summary>The member with these options' URLs; null if there is none.</summary>
    public static Member? FindAt(MemberListResponse existing, StoreServerOptions options)
    {
        string urls = Normalize(options.InitialAdvertisePeerUrls.Select(static url => url.ToString()));
        return existing.Members.FirstOrDefault(member => Normalize(member.PeerURLs) == urls);
    }

    private static IOException Mismatch(MemberListResponse existing, string error) =>
        new($"error validating peerURLs {Describe(existing)}: {error}");

    /// <summary>localhost and its address are the same.</summary>
    private static string Normalize(IEnumerable<string> urls) =>
        string.Join(' ', PeerUrls.Read([.. urls]).Select(Normalize).Order(StringComparer.Ordinal));

    private static string Normalize(EndpointUrl url) =>
        !url.IsUnix && url.ToIPEndPoint() is { } address ? $"{url.Scheme}://{address}" : url.ToString();

    /// <summary>The members as Go prints etcd's structures.</summary>
    private static string Describe(MemberListResponse existing)
    {
        IEnumerable<string> members = existing.Members.Select(member =>
            $"&{{ID:{new MemberId(member.ID)} RaftAttributes:{{PeerURLs:[{string.Join(' ', member.PeerURLs)}] "
            + $"IsLearner:{(member.IsLearner ? "true" : "false")}}} "
            + $"Attributes:{{Name:{member.Name} ClientURLs:[{string.Join(' ', member.ClientURLs)}]}}}}");
        return $"{{ClusterID:{new ClusterId(existing.Header.ClusterId)} Members:[{string.Join(' ', members)}] "
            + "RemovedMemberIDs:[]}";
    }
}

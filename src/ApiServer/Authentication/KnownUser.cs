using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Authentication;

/// <summary>An HTTP feature of in-process requests, whose user needs no authentication.</summary>
internal sealed record KnownUser(UserInfo User)
{
    /// <summary>Adds the groups that every such user has.</summary>
    public static KnownUser Of(string name, IEnumerable<string> groups) => new(new UserInfo(
        name,
        [
            .. groups,
            .. ServiceAccountName.TrySplit(name, out string ns, out _)
                ? new[] { ServiceAccountName.Group, ServiceAccountName.GroupOf(ns) }
                : [],
            UserInfo.Authenticated,
        ]));
}

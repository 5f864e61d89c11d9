using Keelson.ApiServer.Requests;
using Keelson.Client.Connections;

namespace Keelson.ApiServer.Transport;

/// <summary>
/// Tells an aggregated server who the user is. It trusts these headers from the holder of this server's front proxy
/// certificate (client-go, transport/round_trippers.go: SetAuthProxyHeaders).
/// </summary>
internal static class FrontProxy
{
    public const string UserHeader = "X-Remote-User";
    public const string UidHeader = "X-Remote-Uid";
    public const string GroupHeader = "X-Remote-Group";
    public const string ExtraPrefix = "X-Remote-Extra-";

    /// <summary>A line break in a name would let the user inject headers, and so impersonate anyone.</summary>
    public static bool CanForward(UserInfo user) => user.Groups.Append(user.Name).Append(user.Uid)
        .Concat(user.Extra.Values.SelectMany(static values => values)).All(HeaderValue.IsValid);

    /// <param name="request">In HTTP/1.1.</param>
    /// <param name="user">A user that has passed <see cref="CanForward"/>.</param>
    public static void SetUser(HttpRequestMessage request, UserInfo user)
    {
        Add(request, UserHeader, [user.Name]);
        Add(request, UidHeader, user.Uid.Length > 0 ? [user.Uid] : []);
        Add(request, GroupHeader, user.Groups);
        foreach ((string key, List<string> values) in user.Extra)
        {
            Add(request, ExtraPrefix + Uri.EscapeDataString(key), values);
        }
    }

    private static void Add(HttpRequestMessage request, string name, IReadOnlyList<string> values) =>
        HeaderValue.Set(request.Headers, name, [.. values.Select(HeaderValue.Of)]);
}

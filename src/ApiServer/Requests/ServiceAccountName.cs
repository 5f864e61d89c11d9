namespace Keelson.ApiServer.Requests;

/// <summary>User names and groups of service accounts (apiserver, pkg/authentication/serviceaccount).</summary>
internal static class ServiceAccountName
{
    /// <summary>All service accounts.</summary>
    public const string Group = "system:serviceaccounts";

    private const string Prefix = "system:serviceaccount:";

    public static string Of(string space, string name) => $"{Prefix}{space}:{name}";

    /// <summary>The service accounts of a namespace.</summary>
    public static string GroupOf(string space) => $"{Group}:{space}";

    /// <summary>Whether a user is a service account of that namespace, and its name there.</summary>
    public static bool IsOf(string user, string space, out ReadOnlySpan<char> name)
    {
        ReadOnlySpan<char> rest = user.StartsWith(Prefix, StringComparison.Ordinal) ? user.AsSpan(Prefix.Length) : [];
        bool isThere = rest.Length > space.Length && rest.StartsWith(space) && rest[space.Length] == ':';
        name = isThere ? rest[(space.Length + 1)..] : [];
        return isThere;
    }

    /// <summary>Splits a service account's user name into namespace and name; false for other users.</summary>
    public static bool TrySplit(string user, out string space, out string name)
    {
        (space, name) = ("", "");
        if (!user.StartsWith(Prefix, StringComparison.Ordinal) || user[Prefix.Length..].Split(':') is not [var a, var b]
            || Names.FaultsOfDnsLabel(a).Count > 0 || Names.FaultsOfSubdomain(b).Count > 0)
        {
            return false;
        }

        (space, name) = (a, b);
        return true;
    }
}

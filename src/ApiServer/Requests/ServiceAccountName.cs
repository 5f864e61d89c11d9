namespace Keelson.ApiServer.Requests;

/// <summary>User names and groups of service accounts (apiserver, pkg/authentication/serviceaccount).</summary>
internal static class ServiceAccountName
{
    /// <summary>All service accounts.</summary>
    public const string Group = "system:serviceaccounts";

    private const string Prefix = "system:serviceaccount:";

    public static string Of(string ns, string name) => $"{Prefix}{ns}:{name}";

    /// <summary>The service accounts of a namespace.</summary>
    public static string GroupOf(string ns) => $"{Group}:{ns}";

    /// <summary>Whether a user is a service account of that namespace, and its name there.</summary>
    public static bool IsOf(string user, string ns, out ReadOnlySpan<char> name)
    {
        ReadOnlySpan<char> rest = user.StartsWith(Prefix, StringComparison.Ordinal) ? user.AsSpan(Prefix.Length) : [];
        bool isThere = rest.Length > ns.Length && rest.StartsWith(ns) && rest[ns.Length] == ':';
        name = isThere ? rest[(ns.Length + 1)..] : [];
        return isThere;
    }

    /// <summary>Splits a service account's user name into namespace and name; false for other users.</summary>
    public static bool TrySplit(string user, out string ns, out string name)
    {
        (ns, name) = ("", "");
        if (!user.StartsWith(Prefix, StringComparison.Ordinal) || user[Prefix.Length..].Split(':') is not [var a, var b]
            || Names.FaultsOfDnsLabel(a).Count > 0 || Names.FaultsOfSubdomain(b).Count > 0)
        {
            return false;
        }

        (ns, name) = (a, b);
        return true;
    }
}

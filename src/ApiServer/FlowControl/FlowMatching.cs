using Keelson.ApiServer.Requests;
using Keelson.Objects.FlowcontrolV1;

namespace Keelson.ApiServer.FlowControl;

/// <summary>
/// Whether a flow schema is meant for a request (apiserver, pkg/util/flowcontrol/rule.go). It runs for every request,
/// and allocates nothing.
/// </summary>
internal static class FlowMatching
{
    private const string All = "*";

    public static bool Matches(FlowSchemaSpec schema, UserInfo user, RequestInfo info) =>
        Any(schema.Rules, (user, info), static (rule, request) =>
            Any(rule.Subjects, request.user, Matches) && (request.info.IsResource
                ? Any(rule.ResourceRules, request.info, Matches)
                : Any(rule.NonResourceRules, request.info, Matches)));

    private static bool Matches(Subject subject, UserInfo user) => subject switch
    {
        { User.Name: var name } => name == All || name == user.Name,
        { Group.Name: var name } => name == All || user.IsMember(name),
        { ServiceAccount: { } account } =>
            ServiceAccountName.IsOf(user.Name, account.Namespace, out ReadOnlySpan<char> name)
            && (account.Name == All || name.SequenceEqual(account.Name)),
        _ => false,
    };

    private static bool Matches(ResourcePolicyRule rule, RequestInfo info) =>
        Has(rule.Verbs, info.Verb) && Has(rule.ApiGroups, info.Group) && Any(rule.Resources, info, IsResourceOf)
        && (info.Namespace.Length == 0 ? rule.ClusterScope : Has(rule.Namespaces, info.Namespace));

    private static bool Matches(NonResourcePolicyRule rule, RequestInfo info) =>
        Has(rule.Verbs, info.Verb) && Any(rule.NonResourceURLs, info.Path, Covers);

    private static bool IsResourceOf(string wanted, RequestInfo info) => wanted == All || (info.Subresource.Length == 0
        ? wanted == info.Resource
        : IsBelow(wanted, info.Resource) && wanted.AsSpan(info.Resource.Length + 1).SequenceEqual(info.Subresource));

    /// <summary>A path covers what lies below it, with or without a wildcard at its end.</summary>
    private static bool Covers(string wanted, string path) =>
        wanted == All || wanted == path || IsBelow(path, wanted.AsSpan().TrimEnd('*').TrimEnd('/'));

    private static bool IsBelow(ReadOnlySpan<char> path, ReadOnlySpan<char> folder) =>
        path.Length > folder.Length && path.StartsWith(folder) && path[folder.Length] == '/';

    private static bool Has(List<string>? values, string value) => values is [All] || values?.Contains(value) == true;

    private static bool Any<TItem, TRequest>(List<TItem>? items, TRequest request, Func<TItem, TRequest, bool> matches)
    {
        for (int index = 0; index < items?.Count; index++)
        {
            if (matches(items[index], request))
            {
                return true;
            }
        }

        return false;
    }
}

using Keelson.Objects.RbacV1;

namespace Keelson.ApiServer.Authorization.Rbac;

/// <summary>
/// Decides whether a rule allows a request, and whether some rules cover others (kubernetes,
/// pkg/apis/rbac/v1/evaluation_helpers.go; component-helpers, auth/rbac/validation/policy_comparator.go).
/// </summary>
internal static class RuleMatching
{
    private const string All = "*";

    /// <param name="resource">
    /// The request's <see cref="AccessRequest.FullResource"/>, computed once for all rules.
    /// </param>
    public static bool Allows(PolicyRule rule, AccessRequest request, string resource) =>
        Has(rule.Verbs, request.Verb) && (request.IsResource
            ? Has(rule.ApiGroups, request.Group)
                && HasResource(rule.Resources, resource)
                && (rule.ResourceNames is not { Count: > 0 } names || names.Contains(request.Name))
            : HasPath(rule.NonResourceURLs, request.Path));

    /// <summary>
    /// Finds what some rules grant and the held rules do not. A rule is compared in parts, each with one verb on one
    /// resource, name or path, because several held rules can cover it together. For example, "get, list pods" is
    /// covered by "get pods" and "list *". A short rule can have millions of parts, so they are produced lazily.
    /// </summary>
    public static IEnumerable<PolicyRule> FindMissing(IReadOnlyList<PolicyRule> held, IEnumerable<PolicyRule> wanted) =>
        wanted.SelectMany(Separate).SelectMany(rule => FindMissing(held, rule));

    /// <summary>A rule is split only if the held rules cover some of it, but not all.</summary>
    private static IEnumerable<PolicyRule> FindMissing(IReadOnlyList<PolicyRule> held, PolicyRule wanted)
    {
        PolicyRule[] overlapping = [.. held.Where(rule => Covers(rule, wanted, entirely: false))];
        return overlapping.Length == 0 ? Split(wanted)
            : Array.Exists(overlapping, rule => Covers(rule, wanted, entirely: true)) ? []
            : Halve(wanted).SelectMany(half => FindMissing(overlapping, half));
    }

    /// <summary>A rule for both paths and resources is two rules: its groups do not apply to the paths.</summary>
    private static IEnumerable<PolicyRule> Separate(PolicyRule rule)
    {
        if (rule is { Verbs.Count: > 0, NonResourceURLs.Count: > 0 })
        {
            yield return new PolicyRule { Verbs = rule.Verbs, NonResourceURLs = rule.NonResourceURLs };
        }

        if (rule is { Verbs.Count: > 0, ApiGroups.Count: > 0, Resources.Count: > 0 })
        {
            yield return new PolicyRule
            {
                Verbs = rule.Verbs,
                ApiGroups = rule.ApiGroups,
                Resources = rule.Resources,
                ResourceNames = rule.ResourceNames,
            };
        }
    }

    /// <summary>Splits a rule that has more than one part into two rules.</summary>
    private static PolicyRule[] Halve(PolicyRule rule)
    {
        PolicyRule first = rule.Clone();
        PolicyRule second = rule.Clone();
        if (rule.Verbs is { Count: > 1 } verbs)
        {
            (first.Verbs, second.Verbs) = Halve(verbs);
        }
        else if (rule.NonResourceURLs is { Count: > 1 } paths)
        {
            (first.NonResourceURLs, second.NonResourceURLs) = Halve(paths);
        }
        else if (rule.ApiGroups is { Count: > 1 } groups)
        {
            (first.ApiGroups, second.ApiGroups) = Halve(groups);
        }
        else if (rule.Resources is { Count: > 1 } resources)
        {
            (first.Resources, second.Resources) = Halve(resources);
        }
        else
        {
            (first.ResourceNames, second.ResourceNames) = Halve(rule.ResourceNames!);
        }

        return [first, second];
    }

    private static (List<string> First, List<string> Second) Halve(List<string> values) =>
        (values[..(values.Count / 2)], values[(values.Count / 2)..]);

    private static IEnumerable<PolicyRule> Split(PolicyRule rule)
    {
        foreach (string verb in rule.Verbs ?? [])
        {
            foreach (string path in rule.NonResourceURLs ?? [])
            {
                yield return new PolicyRule { Verbs = [verb], NonResourceURLs = [path] };
            }

            foreach (string group in rule.ApiGroups ?? [])
            {
                foreach (string resource in rule.Resources ?? [])
                {
                    // A rule without names applies to all objects and cannot be split by name.
                    List<List<string>?> names =
                        rule.ResourceNames is { Count: > 0 } some ? [.. some.Select(name => new List<string> { name })]
                        : [null];
                    foreach (List<string>? name in names)
                    {
                        yield return new PolicyRule
                        {
                            Verbs = [verb],
                            ApiGroups = [group],
                            Resources = [resource],
                            ResourceNames = name,
                        };
                    }
                }
            }
        }
    }

    /// <summary>Whether a rule covers another entirely, or at least a part of it.</summary>
    private static bool Covers(PolicyRule rule, PolicyRule other, bool entirely)
    {
        return Match(other.Verbs!, verb => Has(rule.Verbs, verb)) && (other.NonResourceURLs is { } paths
            ? Match(paths, path => HasPath(rule.NonResourceURLs, path))
            : Match(other.ApiGroups!, group => Has(rule.ApiGroups, group))
                && Match(other.Resources!, resource => HasResource(rule.Resources, resource))
                && (rule.ResourceNames is not { Count: > 0 } names
                    || (other.ResourceNames is { Count: > 0 } wanted && Match(wanted, names.Contains))));

        bool Match(List<string> values, Predicate<string> isAllowed) =>
            entirely ? values.TrueForAll(isAllowed) : values.Exists(isAllowed);
    }

    private static bool Has(List<string>? allowed, string value)
    {
        foreach (string item in allowed ?? [])
        {
            if (item == All || item == value)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>"*/scale" matches this subresource of every resource. "pods" does not match "pods/log".</summary>
    private static bool HasResource(List<string>? allowed, string resource)
    {
        foreach (string item in allowed ?? [])
        {
            if (item == All || item == resource
                || (item.StartsWith("*/", StringComparison.Ordinal) && resource.IndexOf('/') is > 0 and var slash
                    && resource.AsSpan(slash).SequenceEqual(item.AsSpan(1))))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>A final star matches any suffix; other stars are literal.</summary>
    private static bool HasPath(List<string>? allowed, string path)
    {
        foreach (string item in allowed ?? [])
        {
            if (item == All || item == path
                || (item.EndsWith('*')
                    && path.AsSpan().StartsWith(item.AsSpan().TrimEnd('*'), StringComparison.Ordinal)))
            {
                return true;
            }
        }

        return false;
    }
}

using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.AdmissionregistrationV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Selection;
using Keelson.Validation;

namespace Keelson.ApiServer.Admission.Matching;

/// <summary>
/// Which requests a webhook, a policy or a binding is for (apiserver, pkg/admission/plugin: webhook/predicates,
/// policy/matching).
/// </summary>
internal sealed class RequestFilter
{
    /// <summary>Null for all requests.</summary>
    private readonly List<NamedRuleWithOperations>? _rules;
    private readonly List<NamedRuleWithOperations> _excluded;
    private readonly LabelSelector? _objects;
    private readonly bool _isExact;

    private RequestFilter(MatchResources match, List<NamedRuleWithOperations>? rules)
    {
        (_rules, _excluded) = (rules, match.ExcludeResourceRules ?? []);
        (_objects, NamespaceSelector) = (NullIfEmpty(match.ObjectSelector), NullIfEmpty(match.NamespaceSelector));
        _isExact = match.MatchPolicy == "Exact";
    }

    /// <summary>Null for all namespaces.</summary>
    public LabelSelector? NamespaceSelector { get; }

    /// <summary>Without rules, it is for every resource.</summary>
    public static RequestFilter Of(MatchResources? match) =>
        new(match ?? new MatchResources(), match?.ResourceRules is { Count: > 0 } rules ? rules : null);

    /// <summary>Without rules, it is for nothing.</summary>
    public static RequestFilter Of(ValidatingWebhook hook) => new(
        new MatchResources
        {
            NamespaceSelector = hook.NamespaceSelector,
            ObjectSelector = hook.ObjectSelector,
            MatchPolicy = hook.MatchPolicy,
        },
        (hook.Rules ?? []).ConvertAll(static rule => new NamedRuleWithOperations
        {
            Operations = rule.Operations,
            ApiGroups = rule.ApiGroups,
            ApiVersions = rule.ApiVersions,
            Resources = rule.Resources,
            Scope = rule.Scope,
        }));

    /// <summary>
    /// The group and version in which the filter matches the request; null if it does not. The namespace selector is
    /// not checked.
    /// </summary>
    /// <param name="others">The same resource in its other groups and versions.</param>
    public ServedKind? FindForm(AdmissionAttributes attributes, ServedKind[] others) =>
        (_rules is null ? attributes.Path.Kind : FindIn(_rules, attributes, others)) is { } form
        && FindIn(_excluded, attributes, others) is null
        && (_objects is null || HasLabels(attributes, attributes.Value) || HasLabels(attributes, attributes.Before))
            ? form
            : null;

    private static LabelSelector? NullIfEmpty(LabelSelector? selector) =>
        selector is null || LabelRules.IsEmpty(selector) ? null : selector;

    private static bool Has(List<string>? all, string wanted) =>
        all is not null && (all.Contains(wanted) || all.Contains("*"));

    private static bool Fits(NamedRuleWithOperations rule, AdmissionAttributes attributes, KindDescription kind) =>
        Has(rule.ApiGroups, kind.Group)
        && HasResource(rule.Resources, kind.Plural, attributes.Path.Subresource)
        && Has(rule.Operations, attributes.Operation)
        && Has(rule.ApiVersions, kind.Version)
        && (rule.Scope is null or "*" || rule.Scope == (kind.IsNamespaced ? "Namespaced" : "Cluster"))
        && (rule.ResourceNames is null or [] || rule.ResourceNames.Contains(attributes.Name));

    private static bool HasResource(List<string>? patterns, string plural, string subresource)
    {
        foreach (string pattern in patterns ?? [])
        {
            int slash = pattern.IndexOf('/', StringComparison.Ordinal);
            ReadOnlySpan<char> whole = slash < 0 ? pattern : pattern.AsSpan(0, slash);
            ReadOnlySpan<char> part = slash < 0 ? "" : pattern.AsSpan(slash + 1);
            if ((whole is "*" || whole.SequenceEqual(plural)) && (part is "*" || part.SequenceEqual(subresource)))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>A Scale lacks its object's labels, and the options of a connection have no metadata.</summary>
    private bool HasLabels(AdmissionAttributes attributes, ApiDocument? value) => value
        is KubernetesObject { Metadata: var own }
        && LabelSelectors.Matches(_objects, attributes.Path.Subresource == "scale" ? null : own.Labels);

    private ServedKind? FindIn(List<NamedRuleWithOperations> rules, AdmissionAttributes attributes, ServedKind[] others)
    {
        ServedKind? equivalent = null;
        foreach (NamedRuleWithOperations rule in rules)
        {
            if (Fits(rule, attributes, attributes.Path.Kind.Description))
            {
                return attributes.Path.Kind;
            }

            for (int index = 0; !_isExact && equivalent is null && index < others.Length; index++)
            {
                ServedKind other = others[index];
                equivalent = other.Has(attributes.Path.Subresource) && Fits(rule, attributes, other.Description)
                    ? other
                    : null;
            }
        }

        return equivalent;
    }
}

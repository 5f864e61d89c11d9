using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.CoordinationV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.RbacV1;
using Keelson.Operators.Running;

namespace Keelson.Operators.Manifests;

/// <summary>A role and its binding for each namespace in which an operator needs rights, and for the cluster.</summary>
/// <param name="home">The namespace of the operator's pod and account.</param>
internal sealed class OperatorRoles(OperatorModel model, OperatorOptions options, string home)
{
    private const string Everywhere = "";

    /// <summary>It collides neither with a role like "view" nor with an installation in another namespace.</summary>
    private readonly string _name = $"operator:{home}:{model.Name}";

    public IEnumerable<KubernetesObject> Create() => ListRules()
        .GroupBy(static each => each.Space, static each => each.Rule)
        .SelectMany(rules => Create(rules.Key, [.. rules]));

    private static PolicyRule RuleOf(KindDescription kind, List<string> verbs, List<string>? names = null) =>
        new() { ApiGroups = [kind.Group], Resources = [kind.Plural], Verbs = verbs, ResourceNames = names };

    private IEnumerable<(string Space, PolicyRule Rule)> ListRules()
    {
        if (model.Definitions.Count > 0)
        {
            // An apply has the name in its path, so that even the right to create can be limited to it.
            List<string> names = model.Definitions.ConvertAll(static each => each.Metadata.Name);
            yield return (Everywhere, RuleOf(CustomResourceDefinition.Definition, ["create", "patch", "watch"], names));
        }

        string watched = options.Namespace ?? Everywhere;
        foreach (var rights in model.Rights.GroupBy(static right => (right.Kind, right.Resource)))
        {
            yield return (rights.Key.Kind.IsNamespaced ? watched : Everywhere, new PolicyRule
            {
                ApiGroups = [rights.Key.Kind.Group],
                Resources = [rights.Key.Resource],
                Verbs = [.. rights.SelectMany(static right => right.Verbs).Distinct().Order(StringComparer.Ordinal)],
            });
        }

        yield return (watched, RuleOf(Event.Definition, ["create", "patch"]));
        if (watched is not (Everywhere or "default") && model.Rights.Exists(static right => !right.Kind.IsNamespaced))
        {
            // The recorder puts the events of objects without a namespace there.
            yield return ("default", RuleOf(Event.Definition, ["create", "patch"]));
        }

        if (options.LeaderElection)
        {
            string space = options.LeaseNamespace is { Length: > 0 } chosen ? chosen : home;
            yield return (space, RuleOf(Lease.Definition, ["create"]));
            yield return (space, RuleOf(Lease.Definition, ["get", "update"], [model.Name]));
        }
    }

    private KubernetesObject[] Create(string space, List<PolicyRule> rules)
    {
        var metadata = new ObjectMeta { Namespace = space, Name = _name };
        List<Subject> account = [new() { Kind = nameof(ServiceAccount), Namespace = home, Name = model.Name }];
        KubernetesObject role = space is Everywhere
            ? new ClusterRole { Metadata = metadata, Rules = rules }
            : new Role { Metadata = metadata, Rules = rules };
        var reference = new RoleRef { ApiGroup = role.Kind.Group, Kind = role.Kind.Name, Name = _name };
        KubernetesObject binding = space is Everywhere
            ? new ClusterRoleBinding { Metadata = metadata, RoleRef = reference, Subjects = account }
            : new RoleBinding { Metadata = metadata, RoleRef = reference, Subjects = account };
        return [role, binding];
    }
}

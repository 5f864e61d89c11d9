using System.Reflection;
using Keelson.Objects.MetaV1;
using Keelson.Objects.RbacV1;

namespace Keelson.ApiServer.Authorization.Bootstrap;

/// <summary>
/// Reads the default roles and bindings from the text files in this folder. cluster-roles.txt explains the format.
/// </summary>
internal sealed class BootstrapText
{
    private const string Group = "rbac.authorization.k8s.io";
    private const string SystemNamespace = "kube-system";
    private const string ControllerPrefix = "system:controller:";

    private static readonly string[] Files = ["cluster-roles.txt", "controller-roles.txt", "namespaced-roles.txt"];
    private static readonly string[] Read = ["get", "list", "watch"];
    private static readonly string[] Write = ["create", "delete", "deletecollection", "patch", "update"];

    private readonly List<KubernetesObject> _objects = [];

    /// <summary>The role that the next lines belong to.</summary>
    private KubernetesObject _role = new ClusterRole();

    private BootstrapText()
    {
    }

    /// <summary>Each role is followed by its binding, if it has one.</summary>
    public static IReadOnlyList<KubernetesObject> Load(FeatureSet features) => Parse(
        from line in Files.SelectMany(LinesOf)
        let words = line.TrimStart().Split(' ', 2)
        select Feature.Find(words[0]) is not { } feature ? line
            : features.Has(feature) ? words[1]
            : "");

    /// <exception cref="FormatException">A line is invalid.</exception>
    public static IReadOnlyList<KubernetesObject> Parse(IEnumerable<string> lines)
    {
        var text = new BootstrapText();
        foreach (string line in lines)
        {
            string[] words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (words.Length > 0 && words[0] != "#")
            {
                text.ParseLine(words, line);
            }
        }

        return text._objects;
    }

    private static IEnumerable<string> LinesOf(string file)
    {
        using Stream stream = Assembly.GetExecutingAssembly().GetManifestResourceStream(file)!;
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd().Split('\n');
    }

    private void ParseLine(string[] words, string line)
    {
        switch (words)
        {
            case ["clusterrole", var name]:
                AddRole(new ClusterRole { Metadata = Describe("", name) });
                break;
            case ["controller", var name]:
                AddRole(new ClusterRole { Metadata = Describe("", ControllerPrefix + name) });
                Bind([$"serviceaccount:{SystemNamespace}/{name}"], _role.Metadata.Name);
                break;
            case ["role", var path] when path.Split('/') is [var ns, var name]:
                AddRole(new Role { Metadata = Describe(ns, name) });
                break;
            case ["joins", var other]:
                _role.Metadata.Labels!.Add($"{Group}/aggregate-to-{other}", "true");
                break;
            case ["collects"] when _role is ClusterRole role:
                role.AggregationRule = new AggregationRule { ClusterRoleSelectors = [AggregateTo(role.Metadata.Name)] };
                break;
            case ["to", "nobody"]:
                Bind([], _role.Metadata.Name);
                break;
            case ["to", .. var subjects, "as", var name]:
                Bind(subjects, name);
                break;
            case ["to", .. var subjects]:
                Bind(subjects, _role.Metadata.Name);
                break;
            case [var verbs, var groups, _, ..] when groups.EndsWith(':'):
                AddRule(ToRule(verbs, groups[..^1], words[2..]));
                break;
            default:
                throw new FormatException($"not understood: {line}");
        }
    }

    private void AddRole(KubernetesObject role)
    {
        _role = role;
        _objects.Add(role);
    }

    private void AddRule(PolicyRule rule)
    {
        if (_role is ClusterRole clusterRole)
        {
            (clusterRole.Rules ??= []).Add(rule);
        }
        else
        {
            (((Role)_role).Rules ??= []).Add(rule);
        }
    }

    private void Bind(string[] subjects, string name)
    {
        ObjectMeta metadata = Describe(_role.Metadata.Namespace, name);
        var role = new RoleRef { ApiGroup = Group, Kind = _role.Kind.Name, Name = _role.Metadata.Name };
        List<Subject> all = [.. subjects.Select(ToSubject)];
        _objects.Add(_role is ClusterRole
            ? new ClusterRoleBinding { Metadata = metadata, RoleRef = role, Subjects = all }
            : new RoleBinding { Metadata = metadata, RoleRef = role, Subjects = all });
    }

    private static ObjectMeta Describe(string ns, string name) => new()
    {
        Namespace = ns,
        Name = name,
        Labels = new() { ["kubernetes.io/bootstrapping"] = "rbac-defaults" },
        Annotations = new() { [BootstrapMerge.AutoUpdate] = "true" },
    };

    private static LabelSelector AggregateTo(string role) =>
        new() { MatchLabels = new() { [$"{Group}/aggregate-to-{role}"] = "true" } };

    private static PolicyRule ToRule(string verbs, string groups, string[] targets)
    {
        int named = Array.IndexOf(targets, "named");
        List<string> resources = Sort(named < 0 ? targets : targets[..named]);
        List<string> all = Sort(verbs.Split(',').SelectMany(
            verb => verb switch { "read" => Read, "write" => Write, _ => [verb] }));
        return groups == "urls"
            ? new PolicyRule { Verbs = all, NonResourceURLs = resources }
            : new PolicyRule
            {
                Verbs = all,
                ApiGroups = Sort(groups.Split(',').Select(group => group == "core" ? "" : group)),
                Resources = resources,
                ResourceNames = named < 0 ? null : Sort(targets[(named + 1)..]),
            };
    }

    private static List<string> Sort(IEnumerable<string> values) =>
        [.. values.Distinct().Order(StringComparer.Ordinal)];

    /// <param name="text">
    /// "user:NAME", "group:NAME" or "serviceaccount:NAMESPACE/NAME"; names can contain colons.
    /// </param>
    private static Subject ToSubject(string text) => text.Split(':', 2) switch
    {
        ["user", var name] => new Subject { ApiGroup = Group, Kind = "User", Name = name },
        ["group", var name] => new Subject { ApiGroup = Group, Kind = "Group", Name = name },
        ["serviceaccount", var path] when path.Split('/') is [var ns, var name] =>
            new Subject { Kind = "ServiceAccount", Namespace = ns, Name = name },
        _ => throw new FormatException($"not understood: {text}"),
    };
}

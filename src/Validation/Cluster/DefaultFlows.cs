using Keelson.Objects.FlowcontrolV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Validation.Cluster;

/// <summary>
/// The flow schemas and priority levels that every cluster has (apiserver, pkg/apis/flowcontrol/bootstrap). The objects
/// are shared and must not be changed.
/// </summary>
internal static class DefaultFlows
{
    public const string Exempt = "exempt";

    public const string CatchAll = "catch-all";

    /// <summary>While this annotation is "true", the server restores the object's spec.</summary>
    public const string AutoUpdate = "apf.kubernetes.io/autoupdate-spec";

    public const string ByUser = "ByUser";

    public const string ByNamespace = "ByNamespace";

    private const string Coordination = "coordination.k8s.io";

    public static IReadOnlyList<PriorityLevelConfiguration> Levels { get; } =
    [
        new()
        {
            Metadata = Describe(Exempt),
            Spec = new() { Type = "Exempt", Exempt = new() { NominalConcurrencyShares = 0, LendablePercent = 0 } },
        },
        Level(CatchAll, shares: 5, lendablePercent: 0, queuing: null),
        Level("system", shares: 30, lendablePercent: 33, Queues(64)),
        Level("node-high", shares: 40, lendablePercent: 25, Queues(64)),
        Level("leader-election", shares: 10, lendablePercent: 0, Queues(16, handSize: 4)),
        Level("workload-high", shares: 40, lendablePercent: 50, Queues(128)),
        Level("workload-low", shares: 100, lendablePercent: 90, Queues(128)),
        Level("global-default", shares: 20, lendablePercent: 50, Queues(128)),
    ];

    public static IReadOnlyList<FlowSchema> Schemas { get; } =
    [
        Schema(Exempt, Exempt, 1, null, Everything(Group("system:masters"))),
        Schema("probes", Exempt, 2, null, new()
        {
            Subjects = Everybody(),
            NonResourceRules = [new() { Verbs = ["get"], NonResourceURLs = ["/healthz", "/readyz", "/livez"] }],
        }),
        Schema("system-leader-election", "leader-election", 100, ByUser, new()
        {
            Subjects = [User("system:kube-controller-manager"), User("system:kube-scheduler"), SystemAccounts()],
            ResourceRules = [Resources(["get", "create", "update"], Coordination, ["leases"], clusterScope: false)],
        }),
        Schema("system-node-high", "node-high", 400, ByUser, new()
        {
            Subjects = [Group("system:nodes")],
            ResourceRules =
            [
                Resources(["*"], "", ["nodes", "nodes/status"], clusterScope: true),
                Resources(["*"], Coordination, ["leases"], clusterScope: false),
            ],
        }),
        Schema("system-nodes", "system", 500, ByUser, Everything(Group("system:nodes"))),
        Schema(
            "kube-controller-manager",
            "workload-high",
            800,
            ByNamespace,
            Everything(User("system:kube-controller-manager"))),
        Schema("kube-scheduler", "workload-high", 800, ByNamespace, Everything(User("system:kube-scheduler"))),
        Schema("kube-system-service-accounts", "workload-high", 900, ByNamespace, Everything(SystemAccounts())),
        Schema("service-accounts", "workload-low", 9000, ByUser, Everything(Group("system:serviceaccounts"))),
        Schema("global-default", "global-default", 9900, ByUser, Everything([.. Everybody()])),
        Schema(CatchAll, CatchAll, 10000, ByUser, Everything([.. Everybody()])),
    ];

    /// <summary>
    /// Nobody can change these objects: administrators always get through, and every request has a level.
    /// </summary>
    public static bool IsMandatory(string name) => name is Exempt or CatchAll;

    private static ObjectMeta Describe(string name) =>
        new() { Name = name, Annotations = new() { [AutoUpdate] = "true" } };

    private static QueuingConfiguration Queues(int count, int handSize = 6) =>
        new() { Queues = count, HandSize = handSize, QueueLengthLimit = 50 };

    private static PriorityLevelConfiguration Level(
        string name, int shares, int lendablePercent, QueuingConfiguration? queuing)
    {
        var limited = new LimitedPriorityLevelConfiguration
        {
            NominalConcurrencyShares = shares,
            LendablePercent = lendablePercent,
            LimitResponse = new() { Type = queuing is null ? "Reject" : "Queue", Queuing = queuing },
        };
        return new() { Metadata = Describe(name), Spec = new() { Type = "Limited", Limited = limited } };
    }

    private static FlowSchema Schema(
        string name, string level, int precedence, string? distinguisher, PolicyRulesWithSubjects rule)
    {
        var spec = new FlowSchemaSpec
        {
            PriorityLevelConfiguration = new() { Name = level },
            MatchingPrecedence = precedence,
            DistinguisherMethod = distinguisher is null ? null : new() { Type = distinguisher },
            Rules = [rule],
        };
        return new() { Metadata = Describe(name), Spec = spec };
    }

    private static PolicyRulesWithSubjects Everything(params Subject[] subjects) => new()
    {
        Subjects = [.. subjects],
        ResourceRules = [Resources(["*"], "*", ["*"], clusterScope: true)],
        NonResourceRules = [new() { Verbs = ["*"], NonResourceURLs = ["*"] }],
    };

    private static ResourcePolicyRule Resources(
        List<string> verbs, string group, List<string> resources, bool clusterScope)
    {
        var rule = new ResourcePolicyRule { Verbs = verbs, ApiGroups = [group], Resources = resources };
        (rule.Namespaces, rule.ClusterScope) = (["*"], clusterScope);
        return rule;
    }

    private static List<Subject> Everybody() => [Group("system:unauthenticated"), Group("system:authenticated")];

    private static Subject Group(string name) => new() { Kind = "Group", Group = new() { Name = name } };

    private static Subject User(string name) => new() { Kind = "User", User = new() { Name = name } };

    private static Subject SystemAccounts() =>
        new() { Kind = "ServiceAccount", ServiceAccount = new() { Namespace = "kube-system", Name = "*" } };
}

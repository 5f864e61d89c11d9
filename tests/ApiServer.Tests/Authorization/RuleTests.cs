using Keelson.ApiServer.Authorization;
using Keelson.ApiServer.Authorization.Bootstrap;
using Keelson.ApiServer.Authorization.Rbac;
using Keelson.ApiServer.Requests;
using Keelson.Objects.RbacV1;

namespace Keelson.ApiServer.Tests.Authorization;

/// <summary>
/// Goal: a rule allows exactly what it allows in Kubernetes. Requests are written as method and path.
/// </summary>
public sealed class RuleTests
{
    private const string Pods = "/api/v1/namespaces/a/pods";

    private static readonly UserInfo Ann = new("ann", ["developers", UserInfo.Authenticated]);

    [TestCase("get core: pods", "GET " + Pods + "/p", true)]
    [TestCase("get core: pods", "GET " + Pods, false, Description = "to list is another verb")]
    [TestCase("list core: pods", "GET " + Pods, true)]
    [TestCase("list core: pods", "GET " + Pods + "?watch", false)]
    [TestCase("watch core: pods", "GET /api/v1/watch/namespaces/a/pods", true)]
    [TestCase("delete core: pods", "DELETE " + Pods, false, Description = "all at once is another verb")]
    [TestCase("deletecollection core: pods", "DELETE " + Pods, true)]
    [TestCase("* core: pods", "PATCH " + Pods + "/p", true)]
    [TestCase("get core: pods", "GET " + Pods + "/p/log", false)]
    [TestCase("get core: pods/log", "GET " + Pods + "/p/log", true)]
    [TestCase("get core: pods/log", "GET " + Pods + "/p", false)]
    [TestCase("get core: pods/proxy", "GET " + Pods + "/p/proxy/a/b", true, Description = "the rest is the pod's path")]
    [TestCase("get core: */log", "GET " + Pods + "/p/log", true)]
    [TestCase("get core: */log", "GET " + Pods + "/p", false)]
    [TestCase("get core: */og", "GET " + Pods + "/p/log", false)]
    [TestCase("get core: *", "GET " + Pods + "/p/log", true)]
    [TestCase("get core: pods/*", "GET " + Pods + "/p/log", false, Description = "no such form")]
    [TestCase("get core: pod*", "GET " + Pods + "/p", false, Description = "no such form")]
    [TestCase("get apps: pods", "GET " + Pods + "/p", false)]
    [TestCase("get apps,core: pods", "GET " + Pods + "/p", true)]
    [TestCase("get *: pods", "GET " + Pods + "/p", true)]
    [TestCase("get *: deployments", "GET /apis/apps/v1/namespaces/a/deployments/d", true)]
    [TestCase("get core: deployments", "GET /apis/apps/v1/namespaces/a/deployments/d", false)]
    [TestCase("get core: pods named p", "GET " + Pods + "/p", true)]
    [TestCase("get core: pods named p", "GET " + Pods + "/q", false)]
    [TestCase("* core: pods named p", "POST " + Pods, false, Description = "who creates has no name yet")]
    [TestCase("* core: pods named p", "GET " + Pods, false)]
    [TestCase("list core: pods named p", "GET " + Pods + "?fieldSelector=metadata.name=p", true)]
    [TestCase("list core: pods named p", "GET " + Pods + "?fieldSelector=metadata.name=q", false)]
    [TestCase("list core: pods named p", "GET " + Pods + "?fieldSelector=metadata.name!=p", false)]
    [TestCase("get core: namespaces", "GET /api/v1/namespaces/a", true)]
    [TestCase("get urls: /metrics", "GET /metrics", true)]
    [TestCase("get urls: /metrics", "GET /metrics/slis", false)]
    [TestCase("get urls: /metrics", "POST /metrics", false)]
    [TestCase("get urls: /apis/*", "GET /apis/apps", true)]
    [TestCase("get urls: /apis/*", "GET /apis", false)]
    [TestCase("get urls: /*/slis", "GET /metrics/slis", false, Description = "a star counts at the end only")]
    [TestCase("* urls: *", "GET /metrics", true)]
    [TestCase("* urls: *", "GET " + Pods, false, Description = "a resource's path is no path")]
    [TestCase("* *: *", "GET /metrics", false)]
    public void Rule_AndRequest_Match(string rule, string request, bool isAllowed)
    {
        RbacPolicy policy = PolicyOf($"clusterrole r\n {rule}\n to user:ann");
        string[] parts = request.Split([' ', '?']);
        string query = parts.ElementAtOrDefault(2) ?? "";
        string selector = query.StartsWith("fieldSelector=", StringComparison.Ordinal) ? query[14..] : "";
        RequestInfo info = RequestPath.Read(parts[0], parts[1], query == "watch", selector);
        var attributes = AccessRequest.Of(Ann, info);
        Assert.That(policy.Decide(attributes).IsAllowed, Is.EqualTo(isAllowed));
    }

    [TestCase("clusterrole r\n get core: pods\n to user:ann", "a", true)]
    [TestCase("clusterrole r\n get core: pods\n to user:ann", "", true)]
    [TestCase("clusterrole r\n get core: pods\n to group:developers", "a", true)]
    [TestCase("clusterrole r\n get core: pods\n to user:developers group:ann", "a", false)]
    [TestCase("role a/r\n get core: pods\n to user:ann", "a", true)]
    [TestCase("role a/r\n get core: pods\n to user:ann", "b", false)]
    [TestCase("role a/r\n get core: pods\n to user:ann", "", false, Description = "one namespace is not all of them")]
    [TestCase("clusterrole r\n get core: pods\n to user:bob", "a", false)]
    [TestCase("clusterrole r\n get core: pods", "a", false)]
    public void Binding_GivesItsRole_WhereItIs(string text, string space, bool isAllowed) =>
        Assert.That(PolicyOf(text).Decide(GetPod(Ann, space)).IsAllowed, Is.EqualTo(isAllowed));

    [TestCase("system:serviceaccount:a:builder", true)]
    [TestCase("system:serviceaccount:b:builder", false)]
    [TestCase("builder", false)]
    public void ServiceAccount_IsTheUserThatItActsAs(string name, bool isAllowed)
    {
        RbacPolicy policy = PolicyOf("clusterrole r\n get core: pods\n to serviceaccount:a/builder");
        Assert.That(policy.Decide(GetPod(new UserInfo(name, []), "a")).IsAllowed, Is.EqualTo(isAllowed));
    }

    [Test]
    public void Decision_SaysWhy()
    {
        RbacPolicy policy = PolicyOf("role a/r\n get core: pods\n to serviceaccount:b/s group:developers");
        Assert.That(policy.Decide(GetPod(Ann, "a")).Explain(Ann), Is.EqualTo(
            "RBAC: allowed by RoleBinding \"r/a\" of Role \"r\" to Group \"developers\""));
    }

    [Test]
    public void Decision_WithoutTheRoleOfABinding_SaysThatItIsMissing()
    {
        RbacPolicy policy = PolicyOf("clusterrole r\n get core: pods\n to user:ann")
            .Without(ClusterRole.Definition, "", "r");
        Assert.That(policy.Decide(GetPod(Ann, "a")), Is.EqualTo(new AccessDecision(
            false, "RBAC: clusterrole.rbac.authorization.k8s.io \"r\" not found")));
    }

    [Test]
    public void Binding_ThatIsReplaced_GivesOnlyWhatItSaysNow()
    {
        RbacPolicy policy = PolicyOf("clusterrole r\n get core: pods\n to user:ann");
        RbacPolicy next = BootstrapText.Parse("clusterrole r\n get core: pods\n to user:bob".Split('\n'))
            .Aggregate(policy, static (all, value) => all.With(value));
        Assert.Multiple(() =>
        {
            Assert.That(next.Decide(GetPod(Ann, "a")).IsAllowed, Is.False);
            Assert.That(next.Decide(GetPod(new UserInfo("bob", []), "a")).IsAllowed, Is.True);
            Assert.That(policy.Decide(GetPod(Ann, "a")).IsAllowed, Is.True, "who holds the old one sees no change");
        });
    }

    // Two roles that aggregate each other have the rules of both, and the search ends.
    [Test]
    public void CollectingRoles_InACircle_HaveAllRules()
    {
        RbacPolicy policy = PolicyOf("""
            clusterrole x
             joins y
             collects
             to user:ann
            clusterrole y
             joins x
             collects
            clusterrole part
             joins y
             get core: pods
            """);
        Assert.That(policy.Decide(GetPod(Ann, "a")).IsAllowed, Is.True);
    }

    [TestCase("get core: pods", "get core: pods", "")]
    [TestCase("get core: pods", "get core: pods named p", "")]
    [TestCase("get core: pods named p", "get core: pods", """{APIGroups:[""], Resources:["pods"], Verbs:["get"]}""")]
    [TestCase("get core: pods", "* core: pods", """{APIGroups:[""], Resources:["pods"], Verbs:["*"]}""")]
    [TestCase("* core: pods", "* *: pods", """{APIGroups:["*"], Resources:["pods"], Verbs:["*"]}""")]
    [TestCase("* core: pods", "* core: *", """{APIGroups:[""], Resources:["*"], Verbs:["*"]}""")]
    [TestCase("get core: */log", "get core: pods/log", "")]
    [TestCase("read core: pods", "read,delete core: pods secrets",
        """{APIGroups:[""], Resources:["pods"], Verbs:["delete"]}"""
        + """|{APIGroups:[""], Resources:["secrets"], Verbs:["delete" "get" "list" "watch"]}""")]
    [TestCase("get urls: /a/*", "get urls: /a/b", "")]
    [TestCase("get urls: /a/b", "get urls: /a/*", """{NonResourceURLs:["/a/*"], Verbs:["get"]}""")]
    [TestCase("* *: *", "get urls: /a", """{NonResourceURLs:["/a"], Verbs:["get"]}""")]
    public void Missing_IsWhatNoRuleCovers(string held, string wanted, string missing)
    {
        var rules = RuleMatching.FindMissing(RulesOf(held), RulesOf(wanted));
        Assert.That(string.Join('|', RuleText.Join(rules).Select(RuleText.Of)), Is.EqualTo(missing));
    }

    // Each part is either held or not; the result must equal the sum of the parts.
    [Test]
    public void Missing_OfARuleThatIsHeldInPieces_AreThePartsThatNobodyAllows()
    {
        var random = new Random(7);
        for (int round = 0; round < 500; round++)
        {
            PolicyRule[] held = [.. Enumerable.Range(0, random.Next(1, 6)).Select(_ => MakeRule(random, 1, 4))];
            PolicyRule wanted = MakeRule(random, 2, 5);
            IEnumerable<PolicyRule> parts = RuleMatching.FindMissing([], [wanted]);
            IEnumerable<string> expected = parts.SelectMany(part => RuleMatching.FindMissing(held, [part]))
                .Select(RuleText.Of);
            Assert.That(RuleMatching.FindMissing(held, [wanted]).Select(RuleText.Of), Is.EquivalentTo(expected));
        }
    }

    // Examining all 1,600,000,000 parts would take too long.
    [TestCase("x1", 5)]
    [TestCase("x100", 0)]
    [MaxTime(20_000)]
    public void Missing_OfAShortRuleWithManyParts_IsFoundWithoutLookingAtAll(string verb, int expected)
    {
        List<string> all = [.. Enumerable.Range(0, 200).Select(index => $"x{index}")];
        PolicyRule RuleOf(List<string> verbs) =>
            new() { Verbs = verbs, ApiGroups = all, Resources = all, ResourceNames = all };
        PolicyRule[] held = [RuleOf(all[..100]), RuleOf(all[101..]), RuleOf([verb])];
        Assert.That(RuleMatching.FindMissing(held, [RuleOf(all)]).Take(5).Count(), Is.EqualTo(expected));
    }

    private static PolicyRule MakeRule(Random random, int least, int most)
    {
        List<string> Choose() =>
            [.. Enumerable.Range(0, random.Next(least, most)).Select(_ => $"x{random.Next(6)}").Distinct()];
        return new PolicyRule
        {
            Verbs = Choose(),
            ApiGroups = Choose(),
            Resources = Choose(),
            ResourceNames = random.Next(3) == 0 ? null : Choose(),
        };
    }

    private static AccessRequest GetPod(UserInfo user, string space) =>
        new(user, "get") { IsResource = true, Resource = "pods", Namespace = space, Name = "p" };

    private static List<PolicyRule> RulesOf(string rule) =>
        ((ClusterRole)BootstrapText.Parse(["clusterrole r", rule])[0]).Rules!;

    private static RbacPolicy PolicyOf(string text) =>
        BootstrapText.Parse(text.Split('\n')).Aggregate(RbacPolicy.Empty, static (all, value) => all.With(value));
}

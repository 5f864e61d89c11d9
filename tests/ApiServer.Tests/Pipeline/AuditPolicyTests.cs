using System.Text;
using Keelson.ApiServer.Pipeline.Audit;
using Keelson.ApiServer.Requests;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Tests.Pipeline;

/// <summary>Goal: the first rule that matches decides, as in Kubernetes, and mistakes in a policy are named.</summary>
internal sealed class AuditPolicyTests
{
    private const string Head = "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- ";

    [TestCase("users: [ann]", "/version", true)]
    [TestCase("users: [bob]", "/version", false)]
    [TestCase("userGroups: [x, crew]", "/version", true)]
    [TestCase("verbs: [list]", "/api/v1/pods", true)]
    [TestCase("verbs: [get]", "/api/v1/pods", false)]
    [TestCase("nonResourceURLs: ['/ver*']", "/version", true)]
    [TestCase("nonResourceURLs: ['/ver']", "/version", false)]
    [TestCase("nonResourceURLs: ['*']", "/api/v1/pods", false)]
    [TestCase("namespaces: ['']", "/api/v1/nodes/a", true)]
    [TestCase("namespaces: ['']", "/version", false)]
    [TestCase("namespaces: [b]", "/api/v1/namespaces/a/pods", false)]
    [TestCase("resources: [{group: apps}]", "/apis/apps/v1/deployments", true)]
    [TestCase("resources: [{group: apps}]", "/api/v1/pods", false)]
    [TestCase("resources: [{resources: [pods]}]", "/api/v1/namespaces/a/pods/p/log", false)]
    [TestCase("resources: [{resources: [pods/log]}]", "/api/v1/namespaces/a/pods/p/log", true)]
    [TestCase("resources: [{resources: ['*/log']}]", "/api/v1/namespaces/a/pods/p/log", true)]
    [TestCase("resources: [{resources: ['pods/*']}]", "/api/v1/namespaces/a/pods/p", true)]
    [TestCase("resources: [{resources: [pods], resourceNames: [q]}]", "/api/v1/namespaces/a/pods/p", false)]
    public void Rule_MatchesWhatItNames(string condition, string path, bool matches)
    {
        var policy = AuditPolicy.Parse(Encoding.UTF8.GetBytes($"{Head}{{level: Request, {condition}}}\n- level: None"));
        var http = new DefaultHttpContext { Request = { Method = "GET", Path = path } };
        AuditRule? rule = policy.Find(new UserInfo("ann", ["crew"]), RequestPath.Read(http.Request));
        Assert.That(rule?.Level, Is.EqualTo(matches ? AuditLevel.Request : null));
    }

    [TestCase("verbs: [get]", "rules[0]: level is missing")]
    [TestCase("level: All", "rules[0].level")]
    [TestCase("{level: None, namespaces: [a], nonResourceURLs: [/a]}", "both resources and nonResourceURLs")]
    [TestCase("{level: None, nonResourceURLs: ['/*/a']}", "* only at their end")]
    [TestCase("{level: None, resources: [{group: apps/v1}]}", "without a version")]
    [TestCase("{level: None, resources: [{resourceNames: [a]}]}", "at least one resource")]
    [TestCase("null", "rules[0]: level is missing")]
    [TestCase("[", "yaml: line")]
    public void Mistake_IsNamed(string rule, string error) => Assert.That(
        () => AuditPolicy.Parse(Encoding.UTF8.GetBytes(Head + rule)),
        Throws.TypeOf<FormatException>().With.Message.Contains(error));

    [TestCase("{level: None, comment: noisy}", "rules[0].comment")]
    [TestCase("{level: None, omitStages: [Panic]}", null)]
    public void UnknownField_IsIgnored_AndNamed(string rule, string? field) =>
        Assert.That(AuditPolicy.Parse(Encoding.UTF8.GetBytes(Head + rule)).UnknownField, Is.EqualTo(field));
}

using System.Text;
using Keelson.ApiServer.Requests;
using Keelson.Fuzz.Driver;

namespace Keelson.Fuzz.Targets;

/// <summary>Request paths, which determine authorization.</summary>
internal sealed class RequestPathTarget : FuzzTarget
{
    private static readonly string[] Samples =
    [
        "/api/v1/namespaces/default/configmaps/settings",
        "/apis/apps/v1/namespaces/default/deployments/web/status",
        "/api/v1/watch/namespaces/default/pods",
        "/api/v1/namespaces/default/finalize",
        "/apis/rbac.authorization.k8s.io/v1/clusterroles",
    ];

    public override string Name => "requestpath";

    public override int SmokeInputs => 50_000;

    public override Func<bool> Prepare(FuzzInput input)
    {
        string path = Encoding.UTF8.GetString(input.Parts[0]);
        return () =>
        {
            RequestInfo read = RequestPath.Read("GET", path, isWatch: false);
            RequestInfo written = RequestPath.Read("DELETE", path, isWatch: false);
            FuzzViolationException.Require(
                read with { Verb = "" } == written with { Verb = "" }, "the method changes what it is about");
            FuzzViolationException.Require(
                read.IsResource == read.Resource.Length > 0, "a resource without a name, or a name without one");
            FuzzViolationException.Require(
                !(read.Name + read.Namespace + read.Resource).Contains('/', StringComparison.Ordinal),
                "a name that is two");
            return read.IsResource;
        };
    }

    protected override IReadOnlyList<FuzzInput> CreateCorpus() =>
        [.. Samples.Select(text => new FuzzInput(Encoding.UTF8.GetBytes(text)))];
}

namespace Keelson.Compatibility.Kubectl;

/// <summary>
/// Goal: what kubectl shows of running workloads is what people know. The scripts in testdata/workloads share a server
/// with simulated nodes, and run concurrently.
/// </summary>
[Parallelizable(ParallelScope.Children)]
internal sealed class WorkloadScriptTests
{
    private ApiServerProcess _server = null!;

    public static IEnumerable<string> Scripts => KubectlScript.NamesIn("workloads");

    [OneTimeSetUp]
    public void StartServer() => _server = ApiServerProcess.StartWithNodes();

    [OneTimeTearDown]
    public void StopServer() => _server?.Dispose();

    [TestCaseSource(nameof(Scripts))]
    public void Script_Played_ShowsWhatItSays(string script) =>
        KubectlScript.Play("kubectl", _server, "workloads", script);
}

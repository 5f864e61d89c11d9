namespace Keelson.Compatibility.Kubectl;

/// <summary>
/// Goal: kubectl works as with Kubernetes. Each script in testdata/kubectl contains commands with their expected
/// output; KEELSON_RECORD=1 replaces the output by the present one, for a review. All scripts share a server and run
/// concurrently, each in its own namespace, since kubectl mostly waits.
/// </summary>
[Parallelizable(ParallelScope.Children)]
internal sealed class KubectlScriptTests
{
    private ApiServerProcess _server = null!;

    public static IEnumerable<string> Scripts => KubectlScript.NamesIn("kubectl");

    [OneTimeSetUp]
    public void StartServer() => _server = ApiServerProcess.Start();

    [OneTimeTearDown]
    public void StopServer() => _server?.Dispose();

    [TestCaseSource(nameof(Scripts))]
    public void Script_Played_ShowsWhatItSays(string script) =>
        KubectlScript.Play("kubectl", _server, "kubectl", script);
}
